using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>Checks that one process of a member responds to every call in time.</summary>
/// <param name="name">The member's name.</param>
/// <param name="plan">The configuration of the cluster.</param>
/// <param name="clock">The clock of the process.</param>
internal sealed class CallTimeCheck(string name, ClusterPlan plan, TimeProvider clock)
{
    /// <summary>Methods that wait for another caller or for the disk, without a time limit.</summary>
    private static readonly string[] Waiting =
        ["/v3lockpb.Lock/Lock", "/v3electionpb.Election/Campaign", "/etcdserverpb.Maintenance/Defragment"];

    /// <summary>The timestamp of the last call that the process got while joining or starting; null for none.</summary>
    private long? _lastHeldCall;

    /// <summary>Records the arrival of a call.</summary>
    public void OnCalled(bool mayHold) =>
        _lastHeldCall = mayHold ? clock.GetTimestamp() : _lastHeldCall;

    /// <summary>Checks the time that a call has taken so far.</summary>
    /// <remarks>
    /// The time limit depends on the method. A promotion makes three requests: to find out whether this member leads,
    /// whether the learner is ready, and for the change itself. A leader about to be removed may transfer leadership
    /// first. With authentication, the member may have to catch up before it knows the caller, and a login that races
    /// with a password change is retried. A joining or starting member also catches up first.
    /// </remarks>
    public void CheckAnswered(string method, TimeSpan took)
    {
        if (Waiting.Contains(method))
        {
            return;
        }

        var requests = method.EndsWith("Promote", StringComparison.Ordinal) ? 3
            : method.EndsWith("MemberRemove", StringComparison.Ordinal) ? 2
            : method.EndsWith("Authenticate", StringComparison.Ordinal) ? 3
            : 1;
        requests += plan.HasUsers ? 1 : 0;
        requests += _lastHeldCall is { } call && clock.GetElapsedTime(call) <= took ? 1 : 0;
        var most = requests * plan.Node.RequestTimeout;

        // A call may wait for the memory of its request, of its proposal and of its response.
        most += plan.Memory is null ? TimeSpan.Zero : 3 * MemoryShare.MaxWait;
        if (took > most + (2 * plan.Node.TickInterval))
        {
            plan.OnBroken(Law.Answered, $"{name} has not responded to {method} for {took.TotalSeconds:0.0} s.");
        }
    }

    /// <summary>Checks the time for which a call ran after its caller had left.</summary>
    public void CheckLeft(string method, TimeSpan since)
    {
        if (since > plan.Node.TickInterval)
        {
            plan.OnBroken(
                Law.Answered, $"{name} still ran {method} {since.TotalSeconds:0.0} s after its caller had left.");
        }
    }
}
