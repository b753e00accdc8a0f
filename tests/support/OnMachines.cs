using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Support;

/// <summary>Searches of unmodified code on simulated machines, in which threads switch only where they wait.</summary>
internal static class OnMachines
{
    /// <summary>Searches a test that must pass.</summary>
    public static Task CheckAsync(
        Func<SimWorld, Task> test, int executions = 20, [CallerMemberName] string name = "") =>
        Schedules.CheckMachinesAsync(
            test, new ScheduleOptions { Escalates = false, Executions = executions, ShrinkTime = TimeSpan.Zero }, name);

    /// <summary>Searches a test as <c>[Simulated]</c> does, with instrumented code and aimed faults.</summary>
    public static Task ExploreAsync(Func<SimWorld, Task> test, int executions, [CallerMemberName] string name = "") =>
        Schedules.CheckMachinesAsync(
            test, new ScheduleOptions { Executions = executions, ShrinkTime = TimeSpan.Zero }, name);

    /// <summary>Searches a test that must fail, in a new process too; returns the report.</summary>
    public static async Task<string> FailAsync(
        Func<SimWorld, Task> test, int executions = 200, [CallerMemberName] string name = "")
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(() => CheckAsync(test, executions, name));
        Assert.DoesNotContain(
            "the failure was not reproduced in a new process", failure.Message, StringComparison.Ordinal);
        return failure.Message;
    }
}
