using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Audit;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Cli;

/// <summary><c>sim audit replay</c>: replays a story several times on any server.</summary>
internal static class AuditReplayCommand
{
    private const int LinesShown = 40;

    private static readonly Argument<string[]> Files = new("file")
    {
        Description = "The script files to run (.story.json).",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<int> Runs = new("--runs")
    {
        Description = "The number of runs per script.",
        DefaultValueFactory = static _ => 1,
        HelpName = "count",
    };

    private static readonly Option<bool> Quiet = new("--quiet", "-q")
    {
        Description = "Print only one summary line per script.",
    };

    private static readonly Option<string?> Out = new("--out", "-o")
    {
        Description = "A new or empty folder for the history of each run.",
        HelpName = "folder",
    };

    public static Command Create()
    {
        var command = new Command(
            "replay",
            "Runs a saved script again. Exits with code 1 if a property was violated in any run.")
        {
            Files, Runs, Quiet, Out,
        };
        TargetOptions.AddTo(command);
        command.SetAction((parsed, stop) => AuditErrors.CatchAsync(() => RunAsync(parsed, stop)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var target = TargetOptions.Read(parsed);
        var runs = parsed.GetValue(Runs);
        if (runs < 1)
        {
            throw new AuditException("--runs must be at least 1.");
        }

        var stories = parsed.GetRequiredValue(Files).Select(path => (path, StoryFile.Read(path))).ToArray();
        var files = parsed.GetValue(Out) is { } directory ? new AuditFiles(directory) : null;
        var isBroken = false;
        foreach (var (path, story) in stories)
        {
            var (run, failed) = (0, 0);
            var others = new SortedDictionary<string, int>(StringComparer.Ordinal);
            var isShown = parsed.GetValue(Quiet);
            for (; run < runs && await target.TryRunAsync(story, stop) is { } result; run++)
            {
                var isSame = story.Law.Length == 0 ? !result.Holds : result.Breaks(story.Law);
                if (files is not null)
                {
                    await files.KeepAsync($"{Path.GetFileNameWithoutExtension(path)}-{run + 1}", result, target.Name);
                }

                failed += isSame ? 1 : 0;
                isBroken |= !result.Holds;
                if (!result.Holds && !isSame)
                {
                    others[result.Law] = others.GetValueOrDefault(result.Law) + 1;
                }

                if (!result.Holds && !isShown)
                {
                    isShown = true;
                    result.Violations.ToList().ForEach(violation => Console.WriteLine(violation));
                    result.Complaints.ToList().ForEach(Console.WriteLine);
                    foreach (var line in HistoryTrace.Lines(result.History, result.Violations).Take(LinesShown))
                    {
                        Console.WriteLine(line.Text);
                    }
                }
            }

            var rest = string.Concat(others.Select(other => $"; {other.Key} in {other.Value}"));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{path}: {story.Law} was violated in {failed} of {run} runs on {target.Name}{rest}"));
        }

        return isBroken ? ExitCodes.Broken : stop.IsCancellationRequested ? ExitCodes.Stopped : ExitCodes.Held;
    }
}
