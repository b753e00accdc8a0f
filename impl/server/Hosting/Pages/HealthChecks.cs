using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server.Hosting.Pages;

/// <summary>
/// The health checks of a member, with etcd's names. Source: etcd <c>server/etcdserver/api/etcdhttp/health.go</c>.
/// </summary>
/// <param name="member">The member.</param>
/// <param name="memory">Knows whether calls are refused for lack of memory.</param>
internal sealed class HealthChecks(LocalMember member, OutOfMemoryCalls memory)
{
    private const string Corruption = "data_corruption";
    private const string LocalRead = "serializable_read";
    private const string ClusterRead = "linearizable_read";
    private const string Vote = "non_learner";

    /// <summary>The liveness checks: a member that fails them should be restarted.</summary>
    public static IReadOnlyList<string> OfLife { get; } = [LocalRead];

    /// <summary>The readiness checks: a member that fails them should not receive requests.</summary>
    public static IReadOnlyList<string> OfReadiness { get; } = [Corruption, LocalRead, ClusterRead, Vote];

    /// <summary>Runs a check.</summary>
    /// <returns>The problem; null if the check succeeded.</returns>
    public async Task<string?> RunAsync(string check, CancellationToken left) => check switch
    {
        Corruption => member.Alarms.IsCorrupt ? "alarm activated: CORRUPT" : null,
        LocalRead => CheckRead(),
        ClusterRead => await CheckQuorumAsync(left) ?? CheckRead(),
        Vote => member.Cluster.Status.IsLearner ? "not supported for learner" : null,
        _ => throw new ArgumentException($"There is no check {check}.", nameof(check)),
    };

    /// <summary>Runs the check of <c>/health</c>.</summary>
    /// <param name="excluded">The alarms to ignore: <c>NOSPACE</c>, <c>CORRUPT</c>.</param>
    /// <param name="isLocal">Whether to check only this member and not the cluster.</param>
    /// <param name="left">Cancelled when the client disconnects.</param>
    public async Task<string?> CheckHealthAsync(
        IReadOnlyCollection<string?> excluded, bool isLocal, CancellationToken left)
    {
        var alarms = member.Alarms.List(AlarmType.None).Select(alarm => alarm.Alarm.ToString().ToUpperInvariant());
        if (alarms.FirstOrDefault(alarm => !excluded.Contains(alarm)) is { } raised)
        {
            return $"ALARM {raised}";
        }

        if (!isLocal && member.Cluster.Status.Leader == 0)
        {
            return "RAFT NO LEADER";
        }

        var problem = (isLocal ? null : await CheckQuorumAsync(left)) ?? CheckRead();
        return problem is null ? null : $"RANGE ERROR:{problem}";
    }

    private string? CheckRead()
    {
        try
        {
            // One key, which need not exist: nobody has to log in for this, and all writes wait for the store.
            member.Store.Range(new RangeOp(KeyRange.Exact(KeyRange.All.Key)) { CountOnly = true }).ValueOrThrow();
            return null;
        }
        catch (RpcException e)
        {
            return e.Status.Detail;
        }
    }

    /// <remarks>
    /// Waits as long as any linearizable read, as etcd does: an election or a slow disk does not make a member
    /// unhealthy.
    /// </remarks>
    private async Task<string?> CheckQuorumAsync(CancellationToken left)
    {
        if (memory.IsRecent)
        {
            return WireBinding.OutOfMemory.Detail;
        }

        try
        {
            await member.Cluster.ConfirmReadAsync(left);
            return null;
        }
        catch (RpcException e)
        {
            return e.Status.Detail;
        }
        catch (OperationCanceledException)
        {
            return "context canceled";
        }
    }
}
