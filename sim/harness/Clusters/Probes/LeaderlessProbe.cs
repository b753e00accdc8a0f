using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>
/// Calls a member that has lost contact with the others: clients that require a leader must get an error immediately,
/// and the others must be served as far as possible.
/// </summary>
/// <remarks>Source: etcd <c>server/etcdserver/api/v3rpc/interceptor.go</c>, <c>hasleader</c>.</remarks>
internal sealed class LeaderlessProbe : IDisposable
{
    /// <summary>Longer than the member's streams take to end, and than the probe waits for that.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(180);

    private static readonly Metadata WantsLeader = new() { { "hasleader", "true" } };
    private static readonly RangeRequest Local = new()
    {
        Key = ByteString.CopyFromUtf8("probe"),
        Serializable = true,
    };

    private readonly CallInvoker _server;
    private readonly CancellationTokenSource _timeout;
    private readonly Task<object> _watch;
    private readonly Task<object> _renewals;

    /// <summary>
    /// Completed by the first renewal's response, because a renewal still under way would get a response of its own.
    /// </summary>
    private readonly TaskCompletionSource _hasBegun = new();

    private LeaderlessProbe(CallInvoker server, TimeProvider clock)
    {
        _server = server;
        _timeout = new CancellationTokenSource(Timeout, clock);
        _watch = ExpectedCalls.EndOfAsync(
            new Watch.WatchClient(server).Watch(WantsLeader, cancellationToken: _timeout.Token), new WatchRequest());
        _renewals = ExpectedCalls.EndOfAsync(Renew(), new LeaseKeepAliveRequest(), _hasBegun.SetResult);
    }

    /// <summary>Opens streams that require a leader while there still is one.</summary>
    public static async Task<LeaderlessProbe> BeginAsync(CallInvoker server, TimeProvider clock)
    {
        var probe = new LeaderlessProbe(server, clock);
        await Task.WhenAny(probe._hasBegun.Task, probe._renewals);
        return probe;
    }

    /// <summary>Checks the member, which has just lost contact with the others and can't find a leader.</summary>
    /// <param name="callsWith">Creates the caller for the given headers, or for none.</param>
    public async Task CheckAsync(Func<Metadata?, ExpectedCalls> callsWith)
    {
        await CheckDeposedLeaderAsync(callsWith(null));
        var calls = callsWith(WantsLeader);
        calls.Check("a watch stream", await _watch, EtcdErrors.NoLeader);
        calls.Check("renewals", await _renewals, EtcdErrors.NoLeader);
        calls.Check(
            "new renewals",
            await ExpectedCalls.EndOfAsync(Renew(), new LeaseKeepAliveRequest()),
            EtcdErrors.NoLeader);
        await RefuseAllAsync(calls);
        calls = callsWith(null);
        await calls.AnswerAsync(to => new KV.KVClient(_server).RangeAsync(Local, to));
        await calls.AnswerAsync(to => new Cluster.ClusterClient(_server).MemberListAsync(new MemberListRequest(), to));
        await CheckWaitingWritesAsync(calls);
    }

    /// <inheritdoc/>
    public void Dispose() => _timeout.Dispose();

    private AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> Renew() =>
        new Lease.LeaseClient(_server).LeaseKeepAlive(WantsLeader, cancellationToken: _timeout.Token);

    /// <summary>
    /// Checks that a deposed leader that does not know it yet does not report what only the current leader can know.
    /// </summary>
    private async Task CheckDeposedLeaderAsync(ExpectedCalls calls)
    {
        var lease = new LeaseTimeToLiveRequest { ID = 1 };
        var members = new MemberListRequest { Linearizable = true };
        var local = new RequestOp { RequestRange = Local };
        var current = new RequestOp { RequestRange = new() { Key = Local.Key } };
        var kv = new KV.KVClient(_server);
        Task<object>[] all =
        [
            calls.EndOfAsync(to => new Lease.LeaseClient(_server).LeaseTimeToLiveAsync(lease, to)),
            calls.EndOfAsync(to => new Cluster.ClusterClient(_server).MemberListAsync(members, to)),
            calls.EndOfAsync(to => kv.RangeAsync(current.RequestRange, to)),
            .. TxnPositions.Of(local, current).Select(txn => calls.EndOfAsync(to => kv.TxnAsync(txn, to))),
        ];
        foreach (var pending in all)
        {
            if (await pending is var end and not RpcException)
            {
                calls.Fail($"was partitioned from the others, but returned {MessageFormat.Of(end)}");
            }
        }
    }

    /// <summary>Requests that don't require a leader wait for one, up to the member's limit.</summary>
    private async Task CheckWaitingWritesAsync(ExpectedCalls calls)
    {
        // A member without space refuses puts immediately, but accepts deletions.
        var delete = new DeleteRangeRequest { Key = Local.Key };
        var ends = Enumerable.Range(0, ClusterPlan.MaxProposals + 1)
            .Select(_ => calls.EndOfAsync(to => new KV.KVClient(_server).DeleteRangeAsync(delete, to)))
            .ToList();
        var refused = 0;
        foreach (var pending in ends)
        {
            var end = await pending;
            if (end is RpcException failure && EtcdErrors.RequestTooManyRequests.Is(failure))
            {
                refused++;
            }
            else
            {
                calls.Check("a write that found no leader", end, EtcdErrors.Timeout);
            }
        }

        if (refused is 0 or > ClusterPlan.MaxProposals / 2)
        {
            calls.Fail($"has rejected {refused} of {ends.Count} writes for too many requests");
        }
    }

    private async Task RefuseAllAsync(ExpectedCalls calls)
    {
        var (kv, lease) = (new KV.KVClient(_server), new Lease.LeaseClient(_server));
        var txn = new TxnRequest { Success = { new RequestOp { RequestRange = Local } } };
        await calls.RefuseAsync(to => kv.RangeAsync(Local, to), EtcdErrors.NoLeader);
        await calls.RefuseAsync(to => kv.PutAsync(new PutRequest(), to), EtcdErrors.NoLeader);
        await calls.RefuseAsync(to => kv.DeleteRangeAsync(new DeleteRangeRequest(), to), EtcdErrors.NoLeader);
        await calls.RefuseAsync(to => kv.TxnAsync(txn, to), EtcdErrors.NoLeader);
        await calls.RefuseAsync(to => kv.CompactAsync(new CompactionRequest(), to), EtcdErrors.NoLeader);
        await calls.RefuseAsync(to => lease.LeaseGrantAsync(new LeaseGrantRequest(), to), EtcdErrors.NoLeader);
        await calls.RefuseAsync(to => lease.LeaseRevokeAsync(new LeaseRevokeRequest(), to), EtcdErrors.NoLeader);
        await calls.RefuseAsync(
            to => lease.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest(), to), EtcdErrors.NoLeader);
    }
}
