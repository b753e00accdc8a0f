using System.Security.Cryptography;
using Grpc.Core;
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
    private readonly AsyncServerStreamingCall<Api.SnapshotResponse> _call =
        new Api.Maintenance.MaintenanceClient(server).Snapshot(
            new Api.SnapshotRequest(),
            world.Choose("for etcd", 2) == 1 ? new() { { "vigil-snapshot-format", "etcd" } } : []);

    /// <summary>Reads it to its end, restores it, and compares every revision.</summary>
    public async Task CheckAsync()
    {
        var content = new List<byte>();
        while (await _call.ResponseStream.MoveNext(CancellationToken.None))
        {
            content.AddRange(_call.ResponseStream.Current.Blob.Span);
        }

        var snapshot = Read(content.ToArray().AsMemory(..^SHA256.HashSizeInBytes));
        Require(
            (snapshot.Revision, snapshot.CompactRevision) == (_state.Revision, _state.CompactRevision)
                && snapshot.Leases.Select(static lease => lease.Id).Order().SequenceEqual(_leases),
            $"revisions {snapshot.CompactRevision} to {snapshot.Revision}, and {snapshot.Leases.Count} leases");
        var restored = new WatchableStore(snapshot);
        for (var revision = Math.Max(1, _state.CompactRevision); revision <= _state.Revision; revision++)
        {
            Compare(restored, revision, revision);
        }

        Compare(new WatchableStore(snapshot.Bump(10)), _state.Revision + 10, _state.Revision);
    }

    /// <inheritdoc/>
    public void Dispose() => _call.Dispose();

    private static StoreSnapshot Read(ReadOnlyMemory<byte> file)
    {
        return BoltFile.Open(ReadAt, file.Length) is { } bolt
            ? EtcdDatabase.Read(bolt, CancellationToken.None).Store
            : BackupFormat.Read((at, length) => [file.Slice((int)at, (int)length)], file.Length).Store;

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
