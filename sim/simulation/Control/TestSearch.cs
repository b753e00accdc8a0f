using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Control;

/// <summary>Searches tests that are started by their own framework.</summary>
/// <param name="Options">The options of the search.</param>
internal sealed record TestSearch(ScheduleOptions Options)
{
    /// <summary>
    /// The opened test assemblies. Each is opened only once, since that may take a minute, or fail after one.
    /// </summary>
    private static readonly ConcurrentDictionary<(string Assembly, bool Lists), Lazy<Task<ControlledTests>>> Opened =
        new();

    /// <summary>Searches a method of xunit: a fact, or each row of a theory.</summary>
    /// <param name="assembly">The path of the test assembly.</param>
    /// <param name="method">The full name of the method.</param>
    /// <param name="stop">Cancels the search.</param>
    /// <returns>A summary of the search.</returns>
    /// <exception cref="ControlledTestFailedException">The test failed.</exception>
    /// <exception cref="ControlledTestException">The test does not exist, or it can't be run.</exception>
    public async Task<string> RunAsync(string assembly, string method, CancellationToken stop)
    {
        var tests = await OpenAsync(assembly, lists: true);
        var names = tests.Names
            .Where(name => name == method || name.StartsWith($"{method}(", StringComparison.Ordinal))
            .ToList();
        if (names.Count == 0)
        {
            throw new ControlledTestException(
                $"{method} can't be run: it has parameters but no data, or its class is generic.");
        }

        var output = new StringBuilder();
        foreach (var name in names)
        {
            output.AppendLine(await RunAsync(tests, name, name, stop));
        }

        return output.ToString();
    }

    /// <summary>Searches one test.</summary>
    /// <param name="assembly">The path of the test assembly.</param>
    /// <param name="name">The full name of the test.</param>
    /// <param name="label">The name of the test for the filters of its framework.</param>
    /// <returns>A summary of the search.</returns>
    /// <exception cref="ControlledTestFailedException">The test failed.</exception>
    public async Task<string> RunAsync(string assembly, string name, string label) =>
        await RunAsync(await OpenAsync(assembly, lists: false), name, label, CancellationToken.None);

    private async Task<string> RunAsync(ControlledTests tests, string name, string label, CancellationToken stop)
    {
        var settings = TestSettings.OfProcess();
        if (settings.Load(label) is { } recorded)
        {
            return await tests.ReplayAsync(name, recorded.Write(), ranksCauses: false, stop) is { } again
                ? throw new ControlledTestFailedException(again.Text)
                : $"{label} passes with this schedule.";
        }

        var result = await tests.SearchAsync(
            name,
            Options.Executions,
            settings.ReadSeed() ?? Options.Seed,
            Options.Strategy,
            Options.SwitchesAtLocks,
            Options.FindsRaces,
            Options.Faults,
            Options.ResetsStatics,
            stop: stop);
        var races = result.Races.Count == 0
            ? ""
            : $"{string.Join('\n', result.Races.Select(static race => $"data race: {race}"))}\n\n";
        if (result.Failure is { } failure)
        {
            var schedule = SimulationSchedule.Read(failure.Schedule) with { Test = label };
            var (bySchedule, page) = (settings.Save(schedule), settings.SavePage(schedule, failure.Page));
            throw new ControlledTestFailedException(races + (failure.Seed is { } seed
                ? failure.Tell(page, bySchedule, TestSettings.PasteSeed(seed, label) + "    # the original failure")
                : failure.Tell(page, bySchedule)));
        }

        if (races.Length > 0)
        {
            throw new ControlledTestFailedException(string.Create(
                CultureInfo.InvariantCulture, $"{races}The test itself passed in {result.Executions:n0} executions."));
        }

        var others = string.Concat(
            result.Uncontrolled.Select(static what => $", not controlled by the search: {what}"));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{label}: {result.Executions:n0} executions, {result.Steps:n0} steps{others}");
    }

    private static Task<ControlledTests> OpenAsync(string assembly, bool lists) => Opened.GetOrAdd(
        (assembly, lists),
        static key => new Lazy<Task<ControlledTests>>(
            () => ControlledTests.OpenAsync(
                key.Assembly, static step => Console.Error.WriteLine(step + " …"), key.Lists))).Value;
}
