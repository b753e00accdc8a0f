using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>sim shrink</c>: minimizes a recorded failure; it can be interrupted and resumed.</summary>
internal static class ShrinkCommand
{
    private static readonly Argument<string> PathArgument = new("schedule")
    {
        Description = "The schedule file of the failure.",
    };

    private static readonly Option<string> Output = new("--out", "-o")
    {
        Description = "The file for the shrunk schedule. The default is the path of the input file with the ending "
            + ".small.schedule.json. If the file exists, shrinking continues from it.",
        HelpName = "file",
    };

    private static readonly Option<int?> Executions = new("--executions", "-n")
    {
        Description = "The maximum number of executions. The default is 500 to 20000, depending on the suite.",
        HelpName = "count",
    };

    private static readonly Option<int> Seconds = new("--seconds")
    {
        Description = "The time limit, in seconds. The default, 0, means no limit.",
    };

    public static Command Create()
    {
        var command = new Command(
            "shrink",
            "Shrinks a failure of Vigil's own simulation. The command first removes operations, and then simplifies "
            + "choices. It saves each smaller schedule immediately, so you can stop it with Ctrl+C and continue with "
            + "the same command.")
        {
            PathArgument, Output, Executions, Seconds, HangReport.StepSeconds,
        };
        command.SetAction(parsed =>
        {
            var path = parsed.GetRequiredValue(PathArgument);
            var target = parsed.GetValue(Output) ?? Beside(path);
            if (parsed.GetValue(Executions) < 1 || parsed.GetValue(Seconds) < 0)
            {
                Console.Error.WriteLine("--executions must be at least 1. --seconds must be at least 0.");
                return ExitCodes.Unusable;
            }

            return RecordedSchedule.Run(
                File.Exists(target) ? target : path,
                parsed,
                found =>
                    Shrink(found, target, parsed.GetValue(Executions), TimeSpan.FromSeconds(parsed.GetValue(Seconds))));
        });
        return command;
    }

    private static string Beside(string path)
    {
        const string Ending = ".schedule.json";
        return path.EndsWith(Ending, StringComparison.Ordinal)
            ? path[..^Ending.Length] + ".small" + Ending
            : path + ".small" + Ending;
    }

    private static int Shrink(ReplayResult found, string target, int? executions, TimeSpan maxTime)
    {
        if (found.Report.Holds)
        {
            Console.WriteLine("All properties passed: there is nothing to shrink.");
            return ExitCodes.Held;
        }

        var maxExecutions = executions ?? found.Schedule.Suite.ShrinkExecutions;
        var canWrite = true;
        var done = 0L;
        var start = TimeProvider.System.GetTimestamp();
        var (smallest, stepsBefore, isMinimal) = Progress.Show(maxExecutions, onProgress =>
        {
            var limits = new ShrinkLimits
            {
                MaxExecutions = maxExecutions,
                IsOver = () => maxTime > TimeSpan.Zero && TimeProvider.System.GetElapsedTime(start) >= maxTime,
                OnExecution = () => onProgress(++done, 0),
            };
            var shrinker = new FailureShrinker { Limits = limits, OnSmaller = run => Save(found.Schedule.As(run)) };
            return shrinker.Shrink(found.Schedule.Run());
        });
        var schedule = found.Schedule.As(smallest);
        var gotSmaller = schedule.Write() != found.Schedule.Write();
        if (!canWrite || !FailureFiles.Replace(target, schedule))
        {
            return ExitCodes.Unusable;
        }

        Console.Write(FailureText.Write(smallest, schedule, stepsBefore, target, ThisProgram.Anywhere));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{done:n0} executions; {DescribeNextStep(isMinimal, gotSmaller, maxExecutions)}."));
        return ExitCodes.Broken;

        void Save(Schedule smaller) => Termination.Shield(() =>
        {
            canWrite = canWrite && FailureFiles.Replace(target, smaller);
            Termination.Kept =
                canWrite ? $"The smallest schedule so far is {target}. Run the same command to continue." : "";
        });
    }

    /// <remarks>
    /// Resuming starts with the largest reductions again, so a low number of executions might never finish.
    /// </remarks>
    private static string DescribeNextStep(bool isMinimal, bool gotSmaller, int maxExecutions) =>
        isMinimal ? "it can't be shrunk further"
        : gotSmaller ? "run the same command to continue"
        : $"nothing smaller was found; try -n {2L * maxExecutions}";
}
