using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Checks;

/// <summary>
/// Checks that a cluster answers every call without faults, and also with a short one. Other laws allow any call to
/// fail as soon as there is a fault.
/// </summary>
internal static class ShortFaultCheck
{
    /// <summary>Half of the election time-out.</summary>
    private const int ShortMs = 1_000;

    /// <summary>The faults that lose nothing, and only delay it.</summary>
    private static readonly FaultKind[] Delays =
    [
        FaultKind.Partition, FaultKind.BlockRequests, FaultKind.BlockResponses, FaultKind.Flapping, FaultKind.SlowLink,
        FaultKind.Pause, FaultKind.ClockJump, FaultKind.PeerPartition, FaultKind.PeerMute, FaultKind.PeerDeaf,
        FaultKind.SlowPeer, FaultKind.FrozenDisk, FaultKind.Stall, FaultKind.StallWoken, FaultKind.Request,
    ];

    /// <summary>The faults that may lose a write on its way, which a client must not send again.</summary>
    private static readonly FaultKind[] Losses = [FaultKind.Reset, FaultKind.PeerReset, FaultKind.LeaderMove];

    /// <summary>Checks the calls when the scripts have ended.</summary>
    /// <param name="workload">The workload; nothing is checked unless its faults are short.</param>
    /// <param name="history">The history.</param>
    /// <param name="installs">The snapshots that members have installed. They can't answer the writes in one.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(Workload workload, ExecutionHistory history, long installs, Action<Violation> fail)
    {
        var steps = workload.Clients.SelectMany(static client => client.Steps)
            .Concat(workload.Faults.Select(static fault => fault.Request)).ToList();
        var losses = workload.Faults.Count(static fault => Losses.Contains(fault.Kind))
            + steps.Count(static step => step is MoveLeaderStep) + installs;
        if (workload.World is not { Members: > 0, GivesUpAfter: 0 } || workload.World.Tuning.HasFlag(Tuning.FewMessages)
            || losses > 1 || steps.Exists(static step => step is GetStep { IsStreamed: true })
            || workload.Faults.Any(static fault => !Delays.Contains(fault.Kind) && !Losses.Contains(fault.Kind))
            || workload.Faults.Where(static fault => fault.Kind != FaultKind.ClockJump && Delays.Contains(fault.Kind))
                .Sum(static fault => fault.LastsMs) > ShortMs)
        {
            return;
        }

        // Before the first write the cluster may have had no leader. Other members learn of it a little later, and
        // until then refuse clients that require one. A lease that is kept ends with an open renewal.
        var first = history.Operations.Where(static one => one.Outcome.Response is PutResponse)
            .MinBy(static one => one.Returned);
        var failed = history.Operations.FirstOrDefault(one => one is { IsOfClient: true, Outcome.IsUnknown: true }
            && one.Invoked > first?.Returned
            && (!workload.World.RequiresLeader || one.InvokedAt > first.ReturnedAt + TimeSpan.FromMilliseconds(ShortMs))
            && (one.Request is LeaseKeepAliveRequest
                ? !steps.Exists(static step => step is KeepStep)
                : losses == 0 || one.Request is RangeRequest));
        if (failed is not null)
        {
            var text = $"{failed} failed, though no fault lasted longer than {ShortMs} ms or could lose it.";
            fail(new Violation(Law.Available, text) { Operations = [failed.Id], Seq = failed.Returned });
        }
    }
}
