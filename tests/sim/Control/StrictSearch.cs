using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// Searches that do only what their options say. For a user, a test that fails only because of the simulation is not
/// searched, or is searched again; here that is a failure.
/// </summary>
internal static class StrictSearch
{
    /// <summary>Like <see cref="Schedules.CheckAsync"/>.</summary>
    public static async Task CheckAsync(Func<Task> test, ScheduleOptions options)
    {
        var type = test.Method.DeclaringType!;
        var outcome = await new TestSearch(options with { Escalates = false })
            .RunAsync(type.Assembly.Location, $"{type.FullName}.{test.Method.Name}", test.Method.Name);
        Assert.True(
            outcome.IsSearched && !outcome.Text.Contains("static fields were reset", StringComparison.Ordinal),
            outcome.Text);
    }

    /// <summary>Searches a test of an assembly.</summary>
    public static async Task<ControlledResult> SearchAsync(
        this ControlledTests tests,
        string name,
        int executions = 1000,
        ulong seed = 1,
        bool switchesAtLocks = false,
        bool findsRaces = false,
        Vigil.Sim.Control.Faults faults = default,
        bool resetsStatics = false)
    {
        var result = await tests.SearchAsync(name, new ScheduleOptions
        {
            Escalates = false,
            Executions = executions,
            Seed = seed,
            SwitchesAtLocks = switchesAtLocks,
            FindsRaces = findsRaces,
            Faults = faults,
            ResetsStatics = resetsStatics,
        });
        Assert.Null(result.NotSearched ?? result.Restart);
        return result;
    }
}
