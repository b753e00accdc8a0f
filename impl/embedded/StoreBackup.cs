using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>Copies a running store into a new data directory, one segment at a time.</summary>
internal static class StoreBackup
{
    /// <summary>Writes the current state, which is durable when this method returns.</summary>
    /// <returns>The revision of the copy.</returns>
    public static async ValueTask<long> WriteAsync(
        LocalMember member, LeaseClock clock, IDisk target, CancellationToken cancellationToken)
    {
        using var pin = member.Store.Pins.Take();
        var (auth, source) = (member.Auth.Keep(), member.Store.Checkpoint());
        RowList<KeptTime> times =
        [
            .. LeaseList.RowsOf(source.Metadata.Leases).Select(lease =>
                KeptTime.Of(LeaseCheckpoints.Write(lease, member.Lessor.LeftOf(lease.Id), isExtended: false))),
        ];
        var date = times.Count == 0 ? 0 : clock.Now;
        var options = new StorageOptions { FillBytes = 0 };
        await LogOpener.CopyAsync(target, StandaloneLog.Identity, BeginAsync, options);
        return source.Metadata.Revision;

        async ValueTask<(HardState, Snapshot?)> BeginAsync(ValueFiles files)
        {
            var scale = member.Store.Scale;
            var segmentBytes = (int)Math.Min(scale.SegmentBytes, member.Memory.Plan.BacklogBytes);
            var (import, reader) = (new SnapshotImport(scale with { SegmentBytes = segmentBytes }), new ValueReader());
            foreach (var entry in source.Segments.SelectMany(static one => one.ReadIndex(StoreScale.Default)))
            {
                cancellationToken.ThrowIfCancellationRequested();
                import.Add(new Event(reader.Read(entry), prevKv: null, entry.Version.Sub));
                if (import.Full.TryDequeue(out var full))
                {
                    await files.FlushAsync(full);
                }
            }

            var copy = import.End(source.Metadata);
            await files.FlushAsync(copy.Unflushed);
            var (hardState, snapshot) = StandaloneLog.Founding.Begin(copy, auth, isRestored: true);
            var state = new MemberSnapshot(MemberSnapshot.Of(snapshot).Head, copy, new(snapshot.Term, times, date));
            return (hardState, snapshot with { State = state });
        }
    }
}
