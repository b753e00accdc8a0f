using System.Security.Cryptography;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Server;
using Vigil.Server.Hosting.Migration;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Requests;

/// <summary>A backup that is read while the server goes on. Restored, it must be the model of its beginning.</summary>
internal sealed class ModeledBackup(SimWorld world, CallInvoker server, ModeledStore store) : IDisposable
{
    private readonly Model.State _state = store.State;
    private readonly long[] _leases = [.. store.Leases.Keys];
    private readonly AsyncServerStreamingCall<Api.SnapshotResponse> _call = Begin(world, server, []);

    /// <summary>Begins a backup, in Vigil's format or in etcd's.</summary>
    public static AsyncServerStreamingCall<Api.SnapshotResponse> Begin(
        SimWorld world, CallInvoker server, Metadata headers) => new Api.Maintenance.MaintenanceClient(server).Snapshot(
            new Api.SnapshotRequest(),
            world.Choose("for etcd", 2) == 1 ? [.. headers, new("vigil-snapshot-format", "etcd")] : headers);

    /// <summary>Reads a backup to its end, as a restore does.</summary>
    public static async Task<(StoreSnapshot Store, AuthSnapshot? Auth)> ReadAsync(
        AsyncServerStreamingCall<Api.SnapshotResponse> call)
    {
        var content = new List<byte>();
        while (await call.ResponseStream.MoveNext(CancellationToken.None))
        {
            content.AddRange(call.ResponseStream.Current.Blob.Span);
        }

        return Read(content.ToArray().AsMemory(..^SHA256.HashSizeInBytes));
    }

    /// <summary>Reads it to its end, restores it, and compares every revision.</summary>
    public async Task CheckAsync()
    {
        var (snapshot, _) = await ReadAsync(_call);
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
                $"another hash at revision {revision} than the store that it restores");
        }

        Compare(new WatchableStore(snapshot.Bump(10)), _state.Revision + 10, _state.Revision);
    }

    /// <inheritdoc/>
    public void Dispose() => _call.Dispose();

    private static (StoreSnapshot, AuthSnapshot?) Read(ReadOnlyMemory<byte> file)
    {
        return BoltFile.Open(ReadAt, file.Length) is { } bolt && EtcdDatabase.Read(bolt, default) is var etcd
            ? (etcd.Store, etcd.Auth)
            : BackupFormat.Read((at, length) => [file.Slice((int)at, (int)length)], file.Length);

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
        var read = restored.Range(new RangeOp(KeyRange.All) { Revision = revision }).ValueOrThrow();
        var answer = ModelMapping.FromApi(read.ToWire(new Api.ResponseHeader { Revision = _state.Revision }));
        var request = new Model.RangeRequest(Model.KeyRange.All) { Revision = ofModel };
        Require(
            ResponseMatch.IsEqual(request, _state.Step(request).Response, answer, out var key),
            $"something else at revision {revision}, from the key {key} on");
    }

    private void Require(bool holds, string what)
    {
        if (!holds)
        {
            world.Fail(Law.Reported.Name, $"a backup of revision {_state.Revision} has {what}");
        }
    }
}
