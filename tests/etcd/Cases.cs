using System.Text.RegularExpressions;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.Etcd;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>Runs the properties of classes that xunit doesn't discover.</summary>
internal static partial class Cases
{
    public static TestSettings Settings { get; } = TestSettings.OfProcess() with { Schedule = "", Seed = "" };

    /// <summary>Returns a property. By default, it stays in fast mode, as where machines aren't supported.</summary>
    /// <remarks>Its failures are shrunk to the end, so that a report doesn't depend on the computer's speed.</remarks>
    public static EtcdTest Of<T>(string method, bool canUseMachines = false) =>
        new(typeof(T), typeof(T).GetMethod(method)!, [])
        {
            CanUseMachines = canUseMachines,
            ShrinkTime = TimeSpan.FromHours(1),
        };

    /// <summary>Checks that a schedule that 1effb062 has saved opens, and that its failure is found again.</summary>
    public static void AssertFoundAgain(string name, Func<SimWorld, Task> test)
    {
        var path = Path.Combine(Repository.Root, "tests", "etcd", "1effb062", $"{name}.schedule.json");
        var schedule = SimulationSchedule.Read(File.ReadAllText(path));
        Assert.NotNull(Simulation.Replay(schedule, test).Failure);
    }

    /// <summary>Returns the report of a property that must fail.</summary>
    public static async Task<string> FailAsync(
        this EtcdTest test, bool onMachines = false, TestSettings? settings = null)
    {
        settings ??= Settings;
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(
            () => onMachines ? test.CheckOnMachinesAsync(settings) : test.CheckAsync(settings));
        return failure.Message;
    }

    /// <summary>Returns the first failure, without shrinking. The message is null if all executions pass.</summary>
    public static async Task<(int Execution, string? Message)> FindAsync(
        this EtcdTest test, bool onMachines, ulong seed, int? executions = null)
    {
        if (!onMachines)
        {
            var options = new SimulationOptions { Seed = seed, GivenExecutions = executions, ShrinkExecutionsMax = 0 };
            var search = Simulation.Search(options, test.RunAsync);
            return (search.Executions, search.Failure?.Message);
        }

        var tests = await ControlledTests.OpenAsync(typeof(Cases).Assembly.Location, lists: false);
        var result = await tests.SearchAsync(
            test.Name,
            new() { Seed = seed, GivenExecutions = executions, Escalates = false, ShrinkTime = TimeSpan.Zero });
        return (result.Executions, result.Failure?.Message);
    }

    /// <summary>Returns the numbered lines of a report's trace, without numbers and times.</summary>
    public static List<string> TraceOf(string report) =>
        [.. TraceLine().Matches(report).Select(static line => line.Groups[1].Value.TrimEnd())];

    [GeneratedRegex(@"^  [> ] +\d+ +[\d.]+ s  (.*)$", RegexOptions.Multiline)]
    private static partial Regex TraceLine();
}
