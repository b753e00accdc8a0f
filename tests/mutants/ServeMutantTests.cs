using System.Runtime.CompilerServices;
using Vigil.Properties.Serve;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>The search of <c>vigil serve</c> finds the deliberate bugs in <c>Hosting</c>.</summary>
[Trait("Category", "Long")]
public sealed class ServeMutantTests
{
    [Fact]
    public Task A_late_hand_over_is_found() =>
        FindAsync(static world => RunAsync(world, "HandOverComesAfterTheStop"), "has not handed its leadership over");

    [Fact]
    public Task A_wrong_readiness_is_found() =>
        FindAsync(static world => RunAsync(world, "LastCheckDecidesReadiness"), "readyz");

    [Fact]
    public Task A_wrong_limit_of_gRPC_is_found() =>
        FindAsync(static world => RunAsync(world, "GrpcLimitLacksOverhead"), "CheckLimitsAsync");

    [Fact]
    public Task A_limit_on_committed_entries_is_found() =>
        FindAsync(static world => RunAsync(world, "TxnLimitAppliesToLogEntries"), "RaiseLimitAsync");

    [Fact]
    public Task An_overwritten_audit_log_is_found() =>
        FindAsync(static world => RunAsync(world, "RestartOverwritesAuditLog"), "The audit log has lost lines");

    private static async Task FindAsync(Func<SimWorld, Task> test, string text, [CallerMemberName] string name = "") =>
        Assert.Contains(text, await OnMachines.FailAsync(test, executions: 150, name), StringComparison.Ordinal);

    /// <summary>The search has a process of its own, so the bug can be on for all of it.</summary>
    private static Task RunAsync(SimWorld world, string bug)
    {
        var bugs = MutantSwitch.Find()!;
        bugs.Active = 1 + bugs.Names.ToList().IndexOf(bug);
        return ServeExecution.RunAsync(world);
    }
}
