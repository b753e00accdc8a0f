using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Control;

namespace Vigil.Sim.Cli;

/// <summary><c>sim check MyTests.dll</c>: tells for each test whether it can be searched.</summary>
internal static class CheckCommand
{
    private static readonly Argument<string> Assembly = new("tests") { Description = RunTests.Assembly.Description };

    /// <summary>Two executions show what differs between schedules, and what one leaves for the next.</summary>
    private static readonly ScheduleOptions Twice = new() { Executions = 2, ShrinkTime = TimeSpan.Zero };

    public static Command Create()
    {
        var command = new Command(
            "check",
            "Reports which tests of an assembly the race finder supports. Runs each test a few times, and lists what "
            + "the race finder cannot control in it.")
        {
            Assembly, RunTests.Filter, RunTests.Settings, SearchOptions.Workers,
        };
        command.SetAction((parsed, stop) => RunTests.OpenAsync(
            parsed.GetRequiredValue(Assembly), parsed, async (tests, chosen) =>
            {
                var verdicts = await TestQueue.RunAsync(
                    chosen,
                    parsed.GetValue(SearchOptions.Workers),
                    async (name, onProgress) =>
                        await tests.SearchAsync(name, Twice, onProgress, stop) with { Failure = null, Warnings = [] },
                    Format,
                    seeds: null,
                    stop);
                var usable = verdicts.Count(static one => one.Outcome == Outcome.Passed);
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture, $"{usable:n0} of {chosen.Count:n0} tests can be searched."));
                return TestVerdict.ExitCodeOf(verdicts, chosen.Count);
            }, stop));
        return command;
    }

    private static string Format(TestVerdict verdict) =>
        (verdict.Outcome == Outcome.Passed
            ? $"yes  {verdict.Result.Test}\n"
            : $"no   {verdict.Result.Test}: {verdict.Message ?? "The search was stopped."}\n")
        + string.Concat(verdict.Result.Remarks.Select(static remark => $"     {remark}\n"));
}
