using Vigil.Core;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>Checks what members keep on their disks: their files of values, and the manifest that names them.</summary>
internal static class DirectoryCheck
{
    private const int Polls = 8;

    /// <summary>The bytes of a version in a segment besides its key and value: its entry, and a checksum.</summary>
    private const int VersionBytes = 48;

    /// <summary>Long enough for the ticks that a deletion takes.</summary>
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(3370);

    /// <summary>Checks that idle members keep no file that their store does not have, and little garbage.</summary>
    public static async Task CheckSpaceAsync(SimCluster cluster, TimeProvider clock, Action<Law, string> fail)
    {
        // A snapshot may be under way. What it holds is gone at a later look.
        var wasteful = cluster.Members.Where(member => FindWaste(member) is not null).ToList();
        for (var polls = 1; polls < Polls && wasteful.Count > 0; polls++)
        {
            await Task.Delay(Between, clock);
            wasteful.RemoveAll(static member => FindWaste(member) is null);
        }

        wasteful.ForEach(member => fail(Law.MemoryFreed, $"{member.Name} is idle, and {FindWaste(member)}."));
    }

    /// <summary>
    /// Records the hash of the snapshot on the disk of a stopped member, which must be that of the history up to it.
    /// </summary>
    public static async Task NoteSnapshotAsync(MemberHost member, SimProcess reader, HistoryRecorder history)
    {
        var (storage, recovered) = await LogOpener.OpenAsync(
            new SimDisk(reader, member.Disk),
            member.StorageIdentity,
            new StorageOptions { StateReader = MemberSnapshotReader.Create });
        using (storage)
        {
            var manifest = recovered.Snapshot is { } snapshot ? MemberSnapshot.Of(snapshot).Store : Manifest.Empty;
            storage.Values.Attach(manifest);
            var store = new WatchableStore();
            store.Install(store.Build(manifest));
            HashCheck.Note($"the snapshot of {member.Name}", store, history);
        }
    }

    /// <summary>Checks that <c>wal dump</c> shows no damage in a directory that a start has accepted.</summary>
    public static async Task CheckDumpAsync(MemberHost member, SimProcess reader, Action<Law, string> fail) =>
        await LogDump.ReadAsync(new SimDisk(reader, member.Disk), frame =>
        {
            if (frame is { Kind: LogFrameKind.Damage } or { Kind: LogFrameKind.Values, Text.Length: > 0 })
            {
                fail(Law.Reported, $"The dump of {member.Name} shows {frame.File} as damaged: {frame.Text}.");
            }
        });

    /// <returns>What the member keeps without need; null for nothing.</returns>
    private static string? FindWaste(MemberHost member)
    {
        if (member is not { IsRunning: true, Store: { } store })
        {
            return null;
        }

        var files = member.ValueFiles;
        var bytes = files.Sum(name => (long)member.Disk.Read(name).Length - ValueFile.SumBytes);
        var needed = store.ReadSnapshot().Value.Events.Sum(change => (long)VersionBytes + change.Kv.SizeBytes);
        var (inMemory, inFiles) = store.Segments.CountBytes();
        var slack = (long)store.Scale.GarbageBytes;
        return bytes - inFiles >= slack ? $"has {bytes} bytes in value files, of which its store uses {inFiles}"
            : inMemory + inFiles > (1.5 * needed) + ((files.Count + 1) * slack)
                ? $"its store uses {inMemory + inFiles} bytes of segments for {needed} bytes of versions"
            : null;
    }
}
