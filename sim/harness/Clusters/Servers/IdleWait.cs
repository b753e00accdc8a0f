using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Waits until a cluster or a single server has no requested work left and only ticks.</summary>
/// <remarks>
/// This way executions don't have to run for as long as the slowest cluster takes to settle. Activity that it can't
/// detect, such as a client that is about to retry, must finish within the required calm period.
/// </remarks>
internal sealed class IdleWait(SimCluster cluster, SimNetwork network, TimeProvider clock, int lastingLeases = 0)
{
    /// <summary>The tasks that an idle member runs.</summary>
    private static readonly HashSet<string> Lasting =
    [
        "member", "member.scrub", "member.compact", "member.compare", "peer.send", "/vigil.peerpb.Peer/Send",
        "/vigil.peerpb.ProvenPeer/Send", "/etcdserverpb.Watch/Watch",
    ];

    /// <summary>Whether the clients have had work since the last call; null to look only at the servers.</summary>
    public Func<bool>? AreClientsBusy { get; init; }

    /// <summary>The time between two looks at the servers.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits until the cluster has been calm for a while.</summary>
    /// <param name="lasts">The required uninterrupted calm period.</param>
    /// <param name="longest">
    /// The maximum time to wait. After it the execution continues, and the laws report what is wrong.
    /// </param>
    public async Task WaitAsync(TimeSpan lasts, TimeSpan longest)
    {
        var calm = TimeSpan.Zero;
        for (var waited = TimeSpan.Zero; calm < lasts && waited < longest; waited += PollInterval)
        {
            await Task.Delay(PollInterval, clock);
            calm = AreClientsBusy?.Invoke() != true && HasSettled() ? calm + PollInterval : TimeSpan.Zero;
        }
    }

    /// <summary>
    /// Whether every member serves or has been removed, all follow one leader and have applied the same entries, and
    /// there are no leases, pending responses or connections about to be closed.
    /// </summary>
    private bool HasSettled()
    {
        if (cluster.InMemory is { } server)
        {
            return server.IsRunning && !network.IsGivingUp && !IsBusy(server.Process)
                && server.Store.ReadStats().Leases <= lastingLeases;
        }

        var first = default(Server.ClusterStatus);
        foreach (var member in cluster.Members)
        {
            if (member is { IsRunning: false, HasRetired: true })
            {
                continue;
            }

            if (member is not { IsRunning: true, Node.Status: { Leader: not 0 } status, Store: { } store }
                || status.Applied != status.Committed
                || status.Leader != (first ?? status).Leader
                || status.Applied != (first ?? status).Applied
                || store.ReadStats().Leases > lastingLeases
                || IsBusy(member.Process))
            {
                return false;
            }

            first ??= status;
        }

        return first is not null && !network.IsGivingUp;
    }

    private static bool IsBusy(SimProcess process) =>
        process.IsPaused || process.Running.Any(name => !Lasting.Contains(name));
}
