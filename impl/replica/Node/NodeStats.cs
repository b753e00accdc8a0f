
namespace Vigil.Replica;

/// <summary>A node's counters since its start.</summary>
/// <param name="LeaderChanges">The number of changes of the known leader.</param>
/// <param name="Pending">The current number of proposals that wait to be applied.</param>
/// <param name="Failed">Failed proposals: no leader, a time-out, or a stopped member.</param>
/// <param name="SnapshotsSaved">Snapshots of its own state that it has saved.</param>
/// <param name="SnapshotsInstalled">Snapshots from a leader that replaced its state.</param>
/// <param name="MessagesRefused">
/// Refused messages to the peer port: no correct member sends them, or their sender is unknown.
/// </param>
/// <param name="EntriesSkipped">Entries of the log that can't be decoded, which every member skips.</param>
/// <param name="ReadsRetried">Read indexes that were requested again because no answer came in time.</param>
/// <param name="ReadsFailed">Failed linearizable reads.</param>
internal readonly record struct NodeStats(
    long LeaderChanges,
    long Pending,
    long Failed,
    long SnapshotsSaved,
    long SnapshotsInstalled,
    long MessagesRefused,
    long EntriesSkipped,
    long ReadsRetried,
    long ReadsFailed);
