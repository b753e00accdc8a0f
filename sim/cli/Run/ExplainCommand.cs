using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>sim explain</c>: replays a recorded execution and shows it as an HTML page.</summary>
internal static class ExplainCommand
{
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(1);

    private static readonly Argument<string> PathArgument = new("schedule")
    {
        Description = "The schedule file of the failure.",
    };

    private static readonly Option<string> Output = new("--out", "-o", "--output")
    {
        Description = "The HTML file to write. The default is the path of the schedule file with the extension changed "
            + "to .html.",
        HelpName = "file",
    };

    private static readonly Option<bool> NoCause = new("--no-cause")
    {
        Description = "Skip the search for the choice that decides the failure.",
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Overwrite the output file even if it is not a report that this command wrote.",
    };

    public static Command Create()
    {
        var command = new Command(
            "explain",
            "Writes an HTML report of a failure. The report shows each step, and the deciding choice if there is one. "
            + "Exits with code 1 if the failure is reproduced, 0 if it is gone, and 3 if the result is unknown.")
        {
            PathArgument, Output, NoCause, Force, RecordedSchedule.Exact, HangReport.StepSeconds,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var path = parsed.GetRequiredValue(PathArgument);
            var page = parsed.GetValue(Output) ?? Path.ChangeExtension(path, ".html");
            if (!parsed.GetValue(Force) && !PageFile.MayWrite(page))
            {
                return ExitCodes.Unusable;
            }

            var ranks = !parsed.GetValue(NoCause);
            return RecordedTest.IsIn(path)
                ? await RecordedTest.RunAsync(
                    path, ranks ? ReplayMode.RanksCauses : ReplayMode.Plain, failure => Write(page, failure), stop)
                : RecordedSchedule.Run(path, parsed, found => Write(path, page, found, ranks));
        });
        return command;
    }

    private static int Write(string page, WorkerFailure failure)
    {
        if (!PageFile.Write(page, failure.Page))
        {
            return ExitCodes.Unusable;
        }

        var cause = failure.Cause is null ? "" : $"cause     {failure.Cause}\n";
        Console.WriteLine($"BROKEN    {failure.Message}\n{cause}report    {page}");
        return ExitCodes.Broken;
    }

    private static int Write(string path, string page, ReplayResult found, bool ranks)
    {
        Console.Write(RecordedSchedule.Describe(path, found));
        Print(found.Report);
        var replay = FailureText.CommandFor(Path.GetFullPath(path), ThisProgram.Anywhere);
        var data = Explanation.Of(found.Schedule, replay, ranks, NewProgress());
        var html = PageWriter.Write(data);
        if (!PageFile.Write(page, html))
        {
            return ExitCodes.Unusable;
        }

        Console.Write(FailureSections.Section("cause", data.Cause?.Text ?? ""));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"report    {page} ({data.Story.Count} steps, {html.Length / 1024} KiB)"));
        return found.Report.Holds ? ExitCodes.Held : ExitCodes.Broken;
    }

    private static void Print(SuiteRun run)
    {
        Console.WriteLine(run.Holds
            ? "All properties passed."
            : FailureSections.Section("BROKEN", FailureText.Violations(run).First()));
    }

    /// <summary>Reports progress periodically once the search has taken a while.</summary>
    private static Action<int, int> NewProgress()
    {
        var last = TimeProvider.System.GetTimestamp();
        return (done, all) =>
        {
            if (TimeProvider.System.GetElapsedTime(last) >= QuietFor)
            {
                last = TimeProvider.System.GetTimestamp();
                Console.Error.WriteLine($"looking for the cause: {done} of {all} prefixes");
            }
        };
    }
}
