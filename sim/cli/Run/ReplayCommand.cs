using System.CommandLine;
using Vigil.Sim.Cli.Tests;
using Vigil.Sim.Harness.Reports;

namespace Vigil.Sim.Cli.Run;

/// <summary>
/// <c>sim replay</c>: replays a recorded execution choice by choice, or searches for it in a different build.
/// </summary>
internal static class ReplayCommand
{
    private static readonly Argument<string> PathArgument = new("schedule")
    {
        Description = "The schedule file of the failure.",
    };

    private static readonly Option<bool> AsTest = new("--test")
    {
        Description = "Only print a C# test that reproduces the failure.",
    };

    private static readonly Option<bool> Debug = new("--debug")
    {
        Description = "For a test of your own: wait until a debugger is attached, and stop at the step that decides.",
    };

    public static Command Create()
    {
        var command = new Command(
            "replay",
            "Replays a failure. In another build, it searches for the same failure. Exits with 1 if the failure was "
            + "reproduced, with 0 if it is gone, and with 3 if that is unknown.")
        {
            PathArgument, RecordedSchedule.Exact, AsTest, Debug,
        };
        command.Excludes(AsTest, "has no effect with --test.", RecordedSchedule.Exact, Debug);
        command.SetAction(async (parsed, stop) =>
        {
            var path = parsed.GetRequiredValue(PathArgument);
            if (parsed.GetValue(AsTest))
            {
                return PrintTest(path);
            }

            var mode = parsed.GetValue(Debug) ? ReplayMode.Debugs : ReplayMode.Plain;
            return RecordedTest.IsIn(path) ? await RecordedTest.RunAsync(path, mode, RecordedTest.Print, stop)
                : mode == ReplayMode.Debugs ? SearchOptions.ReportError(
                    $"--debug is for tests of your own, and {path} is not the schedule of one.")
                : RecordedSchedule.Run(path, parsed.GetValue(RecordedSchedule.Exact), found => Print(path, found));
        });
        return command;
    }

    private static int PrintTest(string path)
    {
        if (RecordedSchedule.Read(path) is not { } schedule)
        {
            return ExitCodes.Unusable;
        }

        Console.Write(TestCode.Write(schedule));
        return ExitCodes.Held;
    }

    private static int Print(string path, ReplayResult found)
    {
        Console.Write(RecordedSchedule.Describe(path, found));
        if (found.Report.Holds)
        {
            Console.Write(found.Kind == ReplayResultKind.Gone ? "" : "All laws held.\n");
            return ExitCodes.Held;
        }

        var again = found.Kind == ReplayResultKind.Refound ? FailureFiles.Save(found.Schedule) : path;
        Console.Write(FailureText.Write(
            found.Report, found.Schedule, found.Report.Workload.Size, again, ThisProgram.Name));
        return ExitCodes.Broken;
    }
}
