using Vigil.Raft;
using Vigil.Seams;
using Vigil.Server.Node.Machine;
using Vigil.Storage;

namespace Vigil.Server.Starting;

/// <summary>
/// Converts a stopped member's directory for the builds that keep all values in memory: the latest snapshot is written
/// again in format 1, with its keys and values. The log, which they can read, is not changed.
/// </summary>
internal static class DirectoryDowngrade
{
    /// <summary>Those builds read a snapshot into one array.</summary>
    private const long MaxSnapshotBytes = 2_000_000_000;

    /// <summary>Converts a directory. If that is interrupted, this build still starts on it.</summary>
    /// <returns>The size of the snapshot in bytes; 0 if the member has not received one yet.</returns>
    /// <exception cref="StorageException">The directory is in use, has no member's data, or too much.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static async Task<long> RunAsync(IDisk disk, long maxBytes = MaxSnapshotBytes)
    {
        var identity = await LogOpener.IdentityAsync(disk)
            ?? throw new StorageException($"{disk.Name} has no member data: specify a member's --data-dir");
        var (storage, recovered) = await LogOpener.OpenAsync(
            disk, identity, new StorageOptions { StateReader = MemberSnapshotReader.Create });
        using (storage)
        {
            if (recovered.Snapshot is not { } snapshot)
            {
                return 0;
            }

            var state = MemberSnapshot.Of(snapshot);
            storage.Values.Attach(state.Store);
            var (length, parts) = state.Export();
            if (length > maxBytes)
            {
                throw new StorageException(
                    $"{disk.Name} has a snapshot of {length} bytes, and earlier builds read up to {maxBytes}: start the"
                    + " member, delete keys and compact, then try again. Nothing was changed");
            }

            await storage.DowngradeAsync(snapshot with { State = new Exported(length, parts) });
            return length;
        }
    }

    private sealed record Exported(long Length, IEnumerable<ReadOnlyMemory<byte>> Parts) : ISnapshotState
    {
        public IEnumerable<ReadOnlyMemory<byte>> Write() => Parts;
    }
}
