using System.CommandLine;
using Vigil.Sim.Audit;

namespace Vigil.Sim.Cli;

/// <summary><c>sim audit shrink</c>: minimizes a story.</summary>
internal static class AuditShrinkCommand
{
    /// <summary>The number of initial runs in which the story must fail at least once.</summary>
    private const int FirstRuns = 6;

    private static readonly Argument<string> PathArgument = new("file")
    {
        Description = "The script file to shrink (.story.json).",
    };

    private static readonly Option<string?> Output = new("--out", "-o")
    {
        Description = "The file for the shrunk script, which must not exist yet. The default is the path of the input "
            + "file with the ending .small.story.json.",
        HelpName = "file",
    };

    private static readonly Option<int> Seconds = new("--seconds")
    {
        Description = "The time limit, in seconds.",
        DefaultValueFactory = static _ => 300,
    };

    public static Command Create()
    {
        var command = new Command(
            "shrink",
            "Shrinks a failing script by running smaller versions of it.")
        {
            PathArgument, Output, Seconds,
        };
        TargetOptions.AddTo(command);
        command.SetAction((parsed, stop) => AuditErrors.CatchAsync(() => RunAsync(parsed, stop)));
        return command;
    }

    private static bool Fails(RoundResult result, AuditPlan story) =>
        story.Law.Length > 0 ? result.Breaks(story.Law) : !result.Holds;

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var path = parsed.GetRequiredValue(PathArgument);
        var story = StoryFile.Read(path);
        var output = parsed.GetValue(Output)
            ?? path.Replace(".story.json", ".small.story.json", StringComparison.Ordinal);
        if (File.Exists(output))
        {
            throw new AuditException($"{output} already exists. Specify a different path with --out.");
        }

        var target = TargetOptions.Read(parsed);
        var first = await target.RunAsync(story, stop);
        for (var run = 1; run < FirstRuns && !Fails(first, story); run++)
        {
            first = await target.RunAsync(story, stop);
        }

        if (!Fails(first, story))
        {
            Console.WriteLine($"All properties passed in {FirstRuns} runs: there is nothing to shrink.");
            return ExitCodes.Held;
        }

        var law = story.Law.Length > 0 ? story.Law : first.Law;
        var smallest = await AuditRun.ShrinkAsync(
            target, story with { Law = law, FoundOn = target.Name }, TimeSpan.FromSeconds(parsed.GetValue(Seconds)),
            Console.WriteLine, TimeProvider.System, stop);
        await File.WriteAllTextAsync(output, StoryFile.Write(smallest), CancellationToken.None);
        Console.WriteLine($"{law}: from {story.Size} steps to {smallest.Size}: {output}");
        return ExitCodes.Broken;
    }
}
