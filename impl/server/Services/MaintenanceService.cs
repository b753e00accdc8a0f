using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>etcd's <c>Maintenance</c> service, for operators. Thread-safe.</summary>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class MaintenanceService : Maintenance.MaintenanceBase
{
    /// <summary>Not <c>Unavailable</c>, after which etcdctl would request the snapshot again without end.</summary>
    internal static readonly Status SnapshotUnconfirmed = new(
        StatusCode.FailedPrecondition,
        "vigil: this member can't confirm with a majority that it has every acknowledged write: save the snapshot from"
        + " another member; if the majority is lost, use vigil snapshot save --consistency s");

    /// <summary>The memory that a snapshot holds for each version until it is sent.</summary>
    private const int VersionBytes = 80;

    private readonly LocalMember _member;
    private readonly ReportedHashes _hashes = new();

    /// <summary>Creates the service for <paramref name="member"/>.</summary>
    public MaintenanceService(LocalMember member) => _member = member;

    /// <inheritdoc/>
    public override async Task<StatusResponse> Status(StatusRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Known());

        // JSON omits a size of 0, which etcd never reports.
        var size = Math.Max(1, _member.Store.SizeBytes);
        var status = _member.Cluster.Status;
        var response = new StatusResponse
        {
            Header = _member.Header(),
            Version = _member.Identity.EtcdVersion,
            StorageVersion = $"{Versions.ClusterOf(_member.Identity.EtcdVersion)}.0",
            DowngradeInfo = new DowngradeInfo(),
            DbSize = size,
            DbSizeInUse = size,
            DbSizeQuota = Math.Max(0, _member.Limits.QuotaBytes),
            Leader = status.Leader,
            RaftTerm = (ulong)status.Term,
            RaftIndex = (ulong)status.Committed,
            RaftAppliedIndex = (ulong)status.Applied,
            IsLearner = status.IsLearner,
        };
        if (status.Leader == 0)
        {
            response.Errors.Add(EtcdErrors.NoLeader.Message);
        }

        response.Errors.AddRange(_member.Alarms.List(AlarmType.None).Select(Describe));
        return response;
    }

    /// <inheritdoc/>
    public override async Task<HashKVResponse> HashKV(HashKVRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        var hash = _hashes.Stabilize(request.Revision, _member.Store.Hash(request.Revision).ValueOrThrow());
        return new HashKVResponse
        {
            Header = _member.Header(hash.Revision),
            Hash = hash.Hash,

            // As in etcd, -1 means that the history was never compacted.
            CompactRevision = hash.CompactRevision == 0 ? -1 : hash.CompactRevision,
            HashRevision = hash.HashRevision,
        };
    }

    /// <inheritdoc/>
    public override async Task<HashResponse> Hash(HashRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        var hash = _member.Store.Hash().ValueOrThrow();
        return new HashResponse { Header = _member.Header(hash.Revision), Hash = hash.Hash };
    }

    /// <inheritdoc/>
    public override async Task<AlarmResponse> Alarm(AlarmRequest request, ServerCallContext context)
    {
        var isQuestion = request.Action == AlarmRequest.Types.AlarmAction.Get;
        await _member.AdmitAsync(context, may => isQuestion ? may.Known() : may.Admin());

        var response = new AlarmResponse { Header = _member.Header() };
        response.Alarms.AddRange(isQuestion
            ? _member.Alarms.List(request.Alarm)
            : await _member.Cluster.AlarmAsync(request, context.CancellationToken));
        return response;
    }

    /// <inheritdoc/>
    public override async Task<DefragmentResponse> Defragment(DefragmentRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        await _member.ScrubAsync();
        if (_member.Cluster is ClusterNode node && !await node.DefragmentAsync(context.CancellationToken))
        {
            throw EtcdErrors.NoSpace.ToException();
        }

        // No header, as in etcd.
        return new DefragmentResponse();
    }

    /// <inheritdoc/>
    public override async Task Snapshot(
        SnapshotRequest request,
        IServerStreamWriter<SnapshotResponse> responseStream,
        ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        if (!HasHeader(context, "vigil-snapshot-consistency", "serializable"))
        {
            await ConfirmSnapshotAsync(context.CancellationToken);
        }

        var isEtcd = _member.Identity.SendsEtcdSnapshots || HasHeader(context, "vigil-snapshot-format", "etcd");
        await ReserveSnapshotAsync(isEtcd, context);

        // The users are read first. A user that is added between the two reads may have written keys of the snapshot
        // and is missing from it, which is harmless: keys do not refer to users.
        var auth = _member.Auth.Keep();
        Core.StoreSnapshot snapshot;
        IDisposable kept;
        using (_member.Store.Pins.Take())
        {
            snapshot = _member.Store.OpenSnapshot().ValueOrThrow();
            kept = _member.Store.Pins.Keep(snapshot.Entries);
        }

        using var files = kept;
        using var sha = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (remaining, chunks) = isEtcd ? EtcdBackupFormat.Write(snapshot, auth) : BackupFormat.Write(snapshot, auth);
        foreach (var chunk in chunks)
        {
            sha.AppendData(chunk.Span);
            remaining -= chunk.Length;
            await responseStream.WriteAsync(
                Part(ByteString.CopyFrom(chunk.Span), remaining), context.CancellationToken);
        }

        await responseStream.WriteAsync(
            Part(ByteString.CopyFrom(sha.GetHashAndReset()), remaining: 0), context.CancellationToken);

        SnapshotResponse Part(ByteString blob, long remaining) => new()
        {
            Header = _member.Header(snapshot.Revision),
            RemainingBytes = (ulong)remaining,
            Blob = blob,
            Version = _member.Identity.EtcdVersion,
        };
    }

    /// <inheritdoc/>
    public override async Task<MoveLeaderResponse> MoveLeader(MoveLeaderRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        await _member.Cluster.MoveLeaderAsync(request.TargetID, context.CancellationToken);
        return new MoveLeaderResponse { Header = _member.Header() };
    }

    /// <inheritdoc/>
    /// <remarks>No downgrade is supported, so there is never one to cancel.</remarks>
    public override async Task<DowngradeResponse> Downgrade(DowngradeRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        return request.Action == DowngradeRequest.Types.DowngradeAction.Cancel
            ? new DowngradeResponse
            {
                Header = _member.Header(),
                Version = Versions.ClusterOf(_member.Identity.EtcdVersion),
            }
            : throw Versions.GetDowngradeRefusal(request.Version).ToException();
    }

    private static bool HasHeader(ServerCallContext context, string key, string value) =>
        context.RequestHeaders.Any(entry => entry.Key == key && entry.Value == value);

    /// <summary>Waits until there is memory for a snapshot. The reservation ends with the call.</summary>
    private async Task ReserveSnapshotAsync(bool isEtcd, ServerCallContext context)
    {
        var memory = new ResponseMemory(_member.Memory, context) { Remedy = "retry, or provide more memory" };
        while (!memory.TryCover(Measure(_member.Store.Segments.Measure())))
        {
            await memory.WaitAsync(context.CancellationToken);
        }

        long Measure(Core.StoreFootprint store) => (store.Versions * VersionBytes) + store.LeaseBytes
            + (isEtcd ? Bolt.BoltWriter.MemoryFor(store.Versions, _member.Store.SizeBytes) : 0);
    }

    /// <summary>Waits until this member has every write that was acknowledged before the call.</summary>
    private async Task ConfirmSnapshotAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await _member.Cluster.ConfirmReadAsync(cancellationToken);
                return;
            }
            catch (RpcException e) when (EtcdErrors.Timeout.Is(e) || EtcdErrors.TimeoutDueToLeaderFail.Is(e))
            {
                throw new RpcException(SnapshotUnconfirmed);
            }
            catch (RpcException e) when (EtcdErrors.LeaderChanged.Is(e))
            {
                // The next read waits for the next leader.
            }
        }
    }

    private static string Describe(AlarmMember alarm) =>
        $"memberID:{alarm.MemberID} alarm:{alarm.Alarm.ToString().ToUpperInvariant()} ";
}
