using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>Loads a data directory without writing to it, and keeps its value files open.</summary>
/// <param name="disk">The directory.</param>
/// <param name="held">The lock that excludes writers; null for none.</param>
internal sealed class ReadOnlyLog(IDisk disk, IDisposable? held) : IDisposable
{
    private static readonly StorageOptions Options =
        new() { StateReader = MemberSnapshotReader.Create, CoveredBytesMax = 0 };

    private readonly ValueFiles _values = new(disk, new AtomicFileWriter(disk, Options));

    public string Name => disk.Name;

    /// <summary>Creates the exception for a directory without a store.</summary>
    public static StorageException NoStore(string directory) =>
        new(
            $"{directory} contains no store. Check the path, or open it without ReadOnly to create a store.",
            StorageError.NotFound);

    /// <summary>Applies the snapshot and the whole WAL to an empty member, as the only voter would.</summary>
    /// <exception cref="StorageException">There is no store, it is damaged, or it has other members.</exception>
    public async Task LoadAsync(
        ReplicaAssembly replica, TimeProvider time, Action<Exception> onDamage, CancellationToken cancellationToken)
    {
        var member = replica.Member;
        var identity = await LogOpener.IdentityAsync(disk) ?? throw NoStore(Name);
        var (recovery, recovered) = await LogRecovery.StartAsync(disk, identity, Options);
        if (!StandaloneLog.IsAlone(recovered, identity) || recovered.Snapshot is not { } snapshot)
        {
            throw StandaloneLog.NotAlone(disk);
        }

        _values.OnFailure = onDamage;
        await _values.OpenAsync(recovery.Values);
        _values.Attach(MemberSnapshot.Of(snapshot).Store);
        var state = new ReplicatedState(
            member.Store, member.Lessor, member.Alarms, member.Auth, new(), identity.MemberId, Versions.Known)
        {
            LeaseCheckpoints = new LeaseCheckpoints(member.Store, TimeSpan.Zero, time) { Clock = replica.LeaseClock },
        };
        state.Install(snapshot);
        foreach (var entry in recovered.Entries.Where(entry => entry.Index > snapshot.Index))
        {
            cancellationToken.ThrowIfCancellationRequested();
            Apply(state, entry);
        }

        // The leases have the time with which a writer would continue in its new term.
        state.LeaseCheckpoints.Follow(state.LeaseCheckpoints.Term + 1);
        state.LeaseCheckpoints.Limit(member.Lessor);
    }

    public void Dispose()
    {
        _values.Dispose();
        held?.Dispose();
    }

    private static void Apply(ReplicatedState state, Entry entry)
    {
        switch (Read(entry))
        {
            case { Command: { } command }:
                state.Apply(entry, command).Store.Discard();
                break;
            case { Change: null, Proposal: { } proposal }:
                state.Apply(entry, proposal);
                break;
            default:
                state.Skip(entry);
                break;
        }
    }

    private static EntryContent? Read(Entry entry)
    {
        try
        {
            return entry.Data.IsEmpty ? null : EntryContent.Read(entry);
        }
        catch (InvalidDataException)
        {
            // A running member also skips an entry that it can't decode.
            return null;
        }
    }
}
