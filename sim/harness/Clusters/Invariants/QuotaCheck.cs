using Grpc.Core;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>
/// An independent implementation of etcd's admission rules: each response is checked against the alarms and the size
/// that the member had when the request reached its service.
/// </summary>
/// <remarks>This is exact, because a request is admitted in the same step in which its handler is called.</remarks>
internal sealed class QuotaCheck(
    string name, ulong member, WatchableStore store, Alarms alarms, long quota, Func<long> index, AlarmTracker truth,
    Action<Law, string> fail)
{
    /// <summary>The overhead of a pair beyond its bytes. Source: etcd <c>etcdserver/quota.go</c>.</summary>
    private const long PairBytes = 256;

    /// <summary>The cost of a lease. It is higher than in etcd, which does not store leases with the keys.</summary>
    private const long LeaseBytes = 320;

    /// <summary>The rejection that each open request must get; null for none.</summary>
    private readonly Dictionary<object, Api.EtcdError?> _expected = new(ReferenceEqualityComparer.Instance);

    /// <summary>The open requests that ask a full store for its reserve, which has rules of its own.</summary>
    private readonly HashSet<object> _mayExceed = new(ReferenceEqualityComparer.Instance);

    /// <summary>The member's heap. An index that takes an eighth of it can fill it, with its reserves.</summary>
    public required long HeapBytes { get; init; }

    /// <summary>A request reaches its service. A joining member may have held the request since it arrived.</summary>
    public void OnAdmitted(object request, ServerCallContext call)
    {
        if (CostOf(request) is { } bytes)
        {
            Observe();
            _expected[request] = Expect(bytes);
            if (call.RequestHeaders.GetValue("vigil-space") == "reserve"
                && _expected[request] == Api.EtcdErrors.NoSpace)
            {
                _mayExceed.Add(request);
            }
        }
    }

    /// <summary>See <see cref="Engine.SimServer.OnCalled"/>.</summary>
    public Action<object>? OnCalled(string method, object request)
    {
        Observe();
        if (request is Api.AlarmRequest alarm)
        {
            return OnAlarm(alarm);
        }

        if (CostOf(request) is not { } bytes)
        {
            return null;
        }

        _expected[request] = Expect(bytes);
        return answer =>
        {
            _expected.Remove(request, out var expected);
            var refused = answer is RpcException refusal ? Which(refusal) : null;
            expected = _mayExceed.Remove(request) && refused is null ? null : expected;
            var isFull = expected is null && refused == Api.EtcdErrors.NoSpace && bytes > 0
                && store.IndexBytes > HeapBytes / 8;
            if (refused != expected && !isFull && (refused is not null || answer is not RpcException))
            {
                fail(
                    Law.QuotaKept,
                    $"{name} responded to {request.GetType().Name} of {bytes} bytes with {Word(refused)}, but "
                    + $"{Word(expected)} was expected: it had {store.SizeBytes} of {quota} bytes, {DescribeAlarms()}.");
            }
        };
    }

    /// <summary>The member is about to disarm its own alarm, which it may when a tenth of its quota is free.</summary>
    public void OnRoom()
    {
        Observe();
        if (IsAtMost(quota - (quota / 10)))
        {
            truth.MayBeDisarmed((Api.AlarmType.Nospace, member));
        }
    }

    /// <summary>Reports the member's current alarms.</summary>
    public void Observe() => truth.Observe(name, index(), alarms.List(Api.AlarmType.None));

    /// <summary>Whether the size is within a limit. The deletes at the compacted revision don't count.</summary>
    private bool IsAtMost(long maxBytes) => store.SizeBytes <= maxBytes
        || store.SizeBytes - maxBytes <= store.OpenSnapshot().Value.Entries
            .Where(entry => entry.Version.IsTombstone && entry.Version.ModRevision == store.CompactRevision)
            .Sum(static entry => entry.KeptBytes);

    /// <summary>The reason why a request must be refused; null when it must be admitted.</summary>
    private Api.EtcdError? Expect(long bytes)
    {
        if (Has(Api.AlarmType.Corrupt))
        {
            return Api.EtcdErrors.Corrupt;
        }

        if (bytes == 0)
        {
            return null;
        }

        if (quota == 0 || IsAtMost(quota - bytes))
        {
            return Has(Api.AlarmType.Nospace) ? Api.EtcdErrors.NoSpace : null;
        }

        if (!alarms.IsRaised(member, Api.AlarmType.Nospace))
        {
            truth.MayBeRaised((Api.AlarmType.Nospace, member));
        }

        return Api.EtcdErrors.NoSpace;
    }

    /// <summary>
    /// Tracks an alarm request. A list is that of the moment of the call, or of the answer if the member had to catch
    /// up first. A change must have been applied on this member when its response is sent.
    /// </summary>
    private Action<object>? OnAlarm(Api.AlarmRequest request)
    {
        var isRaise = request.Action == Api.AlarmRequest.Types.AlarmAction.Activate;
        if (request.Action == Api.AlarmRequest.Types.AlarmAction.Get)
        {
            var expected = alarms.List(request.Alarm);
            return answer =>
            {
                if (answer is Api.AlarmResponse response && !response.Alarms.SequenceEqual(expected)
                    && !response.Alarms.SequenceEqual(alarms.List(request.Alarm)))
                {
                    fail(Law.QuotaKept, $"{name} has {DescribeAlarms()}, but returned {response.ToText()}.");
                }
            };
        }

        var alarm = (request.Alarm, request.MemberID);
        var isDisputed = truth.MayChange(alarm, !isRaise);
        (isRaise ? (Action<(Api.AlarmType, ulong)>)truth.MayBeRaised : truth.MayBeDisarmed)(alarm);
        truth.Opened();
        var requests = truth.Requests;
        return answer =>
        {
            Observe();
            if (answer is not Api.AlarmResponse)
            {
                // It may still take effect.
                return;
            }

            truth.Closed();
            var isAlone = !isDisputed && truth.Open == 0 && truth.Requests == requests;
            if (isAlone && alarm.Alarm != Api.AlarmType.None && alarms.IsRaised(alarm.MemberID, alarm.Alarm) != isRaise)
            {
                fail(Law.QuotaKept, $"{name} confirmed {request.ToText()}, but has {DescribeAlarms()}.");
            }
        };
    }

    /// <summary>
    /// The maximum size that a request adds; 0 if it adds nothing, null if it is not subject to admission.
    /// </summary>
    private static long? CostOf(object request) => request switch
    {
        Api.PutRequest put => CostOf(put),
        Api.TxnRequest txn when Writes(txn) => CostOf(txn),
        Api.LeaseGrantRequest => LeaseBytes,
        Api.DeleteRangeRequest or Api.CompactionRequest or Api.LeaseRevokeRequest => 0,
        _ => null,
    };

    private static long CostOf(Api.PutRequest put) => PairBytes + put.Key.Length + put.Value.Length;

    /// <summary>The branch is not known yet, so the larger one counts.</summary>
    private static long CostOf(Api.TxnRequest txn) => Math.Max(CostOf(txn.Success), CostOf(txn.Failure));

    private static long CostOf(IEnumerable<Api.RequestOp> branch) => branch.Sum(op =>
        op.RequestPut is { } put ? CostOf(put) : op.RequestTxn is { } nested ? CostOf(nested) : 0);

    private static bool Writes(Api.TxnRequest txn) => txn.Success.Concat(txn.Failure).Any(op =>
        op.RequestPut is not null || op.RequestDeleteRange is not null
        || (op.RequestTxn is { } nested && Writes(nested)));

    private static Api.EtcdError? Which(RpcException refusal) =>
        Api.EtcdErrors.NoSpace.Is(refusal) ? Api.EtcdErrors.NoSpace
        : Api.EtcdErrors.Corrupt.Is(refusal) ? Api.EtcdErrors.Corrupt
        : null;

    private static string Word(Api.EtcdError? refusal) => refusal?.Message ?? "no rejection because of an alarm";

    private bool Has(Api.AlarmType type) => alarms.List(type).Count > 0;

    private string DescribeAlarms() => $"the alarms {alarms.List(Api.AlarmType.None).ToText()}";
}
