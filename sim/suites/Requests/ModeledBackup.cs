using System.Security.Cryptography;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Server;
using Vigil.Server.Hosting.Migration;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A backup that is read while the server goes on. Restored, it must be the model of its beginning.</summary>
internal sealed class ModeledBackup(SimWorld world, CallInvoker server, ModeledStore store) : IDisposable
{
    private const int BoltPageBytes = 4096;

    private readonly Model.State _state = store.State;
    private readonly long[] _leases = [.. store.Leases.Keys];
    private readonly AsyncServerStreamingCall<Api.SnapshotResponse> _call = Begin(world, server, []);

    /// <summary>Begins a backup, in Vigil's format or in etcd's.</summary>
    public static AsyncServerStreamingCall<Api.SnapshotResponse> Begin(
        SimWorld world, CallInvoker server, Metadata headers) => new Api.Maintenance.MaintenanceClient(server).Snapshot(
            new Api.SnapshotRequest(),
            world.Choose("for etcd", 2) == 1 ? [.. headers, new("vigil-snapshot-format", "etcd")] : headers);

    /// <summary>Reads a backup to its end, as a restore does, and also a few damaged copies.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="call">The call that receives the backup.</param>
    /// <param name="meanwhile">Runs when the first part has arrived; null for nothing.</param>
    public static async Task<(StoreSnapshot Store, AuthSnapshot? Auth)> ReadAsync(
        SimWorld world, AsyncServerStreamingCall<Api.SnapshotResponse> call, Func<Task>? meanwhile = null)
    {
        var content = new List<byte>();
        while (await call.ResponseStream.MoveNext(CancellationToken.None))
        {
            await (content.Count == 0 && meanwhile is not null ? meanwhile() : Task.CompletedTask);
            content.AddRange(call.ResponseStream.Current.Blob.Span);
        }

        byte[] file = [.. content.SkipLast(SHA256.HashSizeInBytes)];
        var draw = new WorkloadRandom(world.Scheduler.Choices);
        for (var left = draw.Below("damaged copies", 6); left > 0; left--)
        {
            ReadDamaged(world, draw, [.. file]);
        }

        return Read(file);
    }

    /// <summary>Reads it to its end, restores it, and compares every revision.</summary>
    public async Task CheckAsync()
    {
        var (snapshot, _) = await ReadAsync(world, _call);
        Require(
            (snapshot.Revision, snapshot.CompactRevision) == (_state.Revision, _state.CompactRevision)
                && snapshot.Leases.Select(static lease => lease.Id).Order().SequenceEqual(_leases),
            $"revisions {snapshot.CompactRevision} to {snapshot.Revision}, and {snapshot.Leases.Count} leases");
        var restored = new WatchableStore(snapshot);
        for (var revision = Math.Max(1, _state.CompactRevision); revision <= _state.Revision; revision++)
        {
            Compare(restored, revision, revision);
            Require(
                !restored.Hash(revision).IsOk || restored.Hash(revision).Value.Hash == StoreHash.Of(snapshot, revision),
                $"a different hash at revision {revision} than the store that it restores");
        }

        Compare(new WatchableStore(snapshot.Bump(10)), _state.Revision + 10, _state.Revision);
    }

    /// <inheritdoc/>
    public void Dispose() => _call.Dispose();

    /// <summary>
    /// Flips a bit near the edge of a block, where the structure is. Vigil's format must be refused as damaged. That of
    /// etcd has no checksum of its own, but must not cause another exception.
    /// </summary>
    private static void ReadDamaged(SimWorld world, WorkloadRandom draw, byte[] file)
    {
        var isEtcd = OpenBolt(file) is not null;
        var block = isEtcd ? BoltPageBytes : 512;
        var edge = block * draw.Below("damaged block", 1 + (file.Length / block));
        var at = Math.Clamp(edge + draw.Below("damaged byte", 48) - 16, 0, file.Length - 1);
        file[at] ^= (byte)(1 << draw.Below("damaged bit", 8));
        try
        {
            _ = new WatchableStore(Read(file).Store);
            world.Check(isEtcd, $"A backup of {file.Length} bytes is restored, though a bit of byte {at} is wrong.");
        }
        catch (InvalidDataException)
        {
            // It is refused.
        }
    }

    private static (StoreSnapshot Store, AuthSnapshot? Auth) Read(ReadOnlyMemory<byte> file) =>
        OpenBolt(file) is { } bolt && EtcdDatabase.Read(bolt, default) is var etcd
            ? (etcd.Store, etcd.Auth)
            : BackupFormat.Read((at, length) => [file.Slice((int)at, (int)length)], file.Length);

    private static BoltFile? OpenBolt(ReadOnlyMemory<byte> file)
    {
        return BoltFile.Open(ReadAt, file.Length);

        int ReadAt(Span<byte> buffer, long at)
        {
            var rest = file.Span[(int)Math.Min(at, file.Length)..];
            var count = Math.Min(buffer.Length, rest.Length);
            rest[..count].CopyTo(buffer);
            return count;
        }
    }

    private void Compare(WatchableStore restored, long revision, long ofModel)
    {
        var all = new Model.RangeRequest(Model.KeyRange.All);
        var actual = restored.Send(all with { Revision = revision }) with { Revision = _state.Revision };
        var difference = Model.Difference.Of(_state.Step(all with { Revision = ofModel }).Response, actual);
        Require(difference is null, $"different data at revision {revision}: {difference}");
    }

    private void Require(bool holds, string what)
    {
        if (!holds)
        {
            world.Fail(Law.Reported.Name, $"a backup of revision {_state.Revision} has {what}");
        }
    }
}
