using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that a cluster answers every call without faults, and also with a short one. Other laws allow any call to
/// fail as soon as there is a fault.
/// </summary>
internal static class ShortFaultCheck
{
    /// <summary>Half of the election time-out.</summary>
    private const int ShortMs = 1_000;

    /// <summary>Checks the calls when the scripts have ended.</summary>
    /// <param name="workload">The workload; nothing is checked unless its faults are short.</param>
    /// <param name="history">The history.</param>
    /// <param name="installs">The snapshots that members have installed. They can't answer the writes in one.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(Workload workload, ExecutionHistory history, long installs, Action<Violation> fail)
    {
        var steps = workload.Clients.SelectMany(static client => client.Steps)
            .Concat(workload.Faults.Select(static fault => fault.Request)).ToList();
        var losses = workload.Faults.Count(static fault => fault.Kind.Impact() == FaultImpact.Loss)
            + steps.Count(static step => step is MoveLeaderStep) + installs;
        var hasStreamedRead = steps.Exists(static step => step is GetStep { IsStreamed: true });
        if (!ToleratesShortFaults(workload.World) || !AreShort(workload.Faults) || losses > 1 || hasStreamedRead)
        {
            return;
        }

        var failed = CallsWithLeader(workload.World, history)
            .FirstOrDefault(call => call.Outcome.IsUnknown && MustSucceed(call));
        if (failed is not null)
        {
            var text = $"{failed} failed, though no fault lasted longer than {ShortMs} ms or could lose it."
                + (failed.Failure is { } failure ? $" The status is {failure.Status}." : "");
            fail(new Violation(Law.Available, text) { Operations = [failed.Id], Seq = failed.Returned });
        }

        bool MustSucceed(Operation call) => call.Request switch
        {
            // A client that stops keeping a lease alive abandons its last renewal.
            LeaseKeepAliveRequest => !steps.Exists(static step => step is KeepStep),

            // The client retries a lost read, but not a lost write.
            RangeRequest => true,
            _ => losses == 0 && !IsRejectedForLag(workload.World, call),
        };
    }

    /// <summary>With the lowered threshold, a follower that lacks a few entries already rejects writes.</summary>
    private static bool IsRejectedForLag(WorldOptions world, Operation call) =>
        world.Tuning.HasFlag(Tuning.ShortCatchUp)
        && call.Failure is { } failure && Api.EtcdErrors.RequestTooManyRequests.Is(failure);

    private static bool ToleratesShortFaults(WorldOptions world)
    {
        var isCluster = world.Members > 0;
        var clientsGiveUp = world.GivesUpAfter != 0;
        var mayDropMessages = world.Tuning.HasFlag(Tuning.FewMessages);
        return isCluster && !clientsGiveUp && !mayDropMessages;
    }

    private static bool AreShort(IReadOnlyList<FaultStep> faults)
    {
        var hasOutage = faults.Any(static fault => fault.Kind.Impact() == FaultImpact.Outage);
        var delays = faults.Where(static fault => fault.Kind.Impact() == FaultImpact.Delay);
        return !hasOutage && delays.Sum(static fault => fault.LastsMs) <= ShortMs;
    }

    /// <summary>Returns the clients' calls after the first write, which proves that the cluster has a leader.</summary>
    private static IEnumerable<Operation> CallsWithLeader(WorldOptions world, ExecutionHistory history)
    {
        var firstWrite = history.Operations.Where(static call => call.Outcome.Response is PutResponse)
            .MinBy(static call => call.Returned);
        if (firstWrite is null)
        {
            return [];
        }

        // Other members learn of the leader a little later, and until then reject clients that require one.
        var leaderKnownAt = firstWrite.ReturnedAt + TimeSpan.FromMilliseconds(ShortMs);
        return history.Operations
            .Where(call => call.IsOfClient && call.Invoked > firstWrite.Returned)
            .Where(call => !world.RequiresLeader || (call.InvokedAt > leaderKnownAt && !MeetsTransfer(call)));

        // There is no leader during a transfer. As in etcd, a call that requires a leader is then rejected at once.
        bool MeetsTransfer(Operation call) => history.Transfers.Any(transfer =>
            !(call.ReturnedAt < transfer.Begin) && call.InvokedAt <= transfer.End + TimeSpan.FromMilliseconds(ShortMs));
    }
}
