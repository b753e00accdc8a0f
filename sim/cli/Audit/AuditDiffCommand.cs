using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Audit;

namespace Vigil.Sim.Cli;

/// <summary><c>sim audit diff</c>: sends the same calls to two servers and compares the responses.</summary>
internal static class AuditDiffCommand
{
    private static readonly Argument<string[]> Files = new("file")
    {
        Description = "The script files to run (.story.json). By default, the command generates random scripts.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string> Etcd = new("--etcd")
    {
        Description = "The etcd executable.",
        DefaultValueFactory = static _ => "/usr/bin/etcd",
        HelpName = "path",
    };

    private static readonly Option<string> Vigil = new("--vigil")
    {
        Description = "The Vigil executable: vigil or vigil.dll.",
        Required = true,
        HelpName = "path",
    };

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "The seed for generating random scripts.",
        CustomParser = SearchOptions.ParseAuditSeed,
        DefaultValueFactory = static _ => 1,
    };

    private static readonly Option<int> Rounds = new("--rounds")
    {
        Description = "The number of random scripts.",
        DefaultValueFactory = static _ => 10,
        HelpName = "count",
    };

    private static readonly Option<string?> Out = new("--out", "-o")
    {
        Description = "A new or empty folder for the scripts and histories in which the responses differ.",
        HelpName = "folder",
    };

    public static Command Create()
    {
        var command = new Command(
            "diff",
            "Sends the same requests to etcd and to Vigil, and compares the responses. Exits with code 1 if they "
            + "differ.")
        {
            Files, Etcd, Vigil, Seed, Rounds, Out,
        };
        command.SetAction((parsed, stop) => AuditErrors.CatchAsync(() => RunAsync(parsed, stop)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var directory = Path.Combine(Path.GetTempPath(), $"vigil-audit-{Environment.ProcessId}");
        var options = new RoundOptions();
        var etcd = AuditTarget.Of(
            ServerProgram.Etcd(TargetOptions.Program("--etcd", parsed.GetRequiredValue(Etcd))),
            Path.Combine(directory, "etcd"), options);
        var vigil = AuditTarget.Of(
            ServerProgram.VigilWithShortLog(TargetOptions.Program("--vigil", parsed.GetRequiredValue(Vigil))),
            Path.Combine(directory, "vigil"), options);
        var given = (parsed.GetValue(Files) ?? []).Select(path => StoryFile.Read(path)).ToArray();
        var stories = given.Length > 0 ? given :
        [
            .. Enumerable.Range(0, parsed.GetValue(Rounds)).Select(round =>
                AuditPlanGenerator.Draw(parsed.GetValue(Seed), round, 1, Focus.Any, 2, isOurs: true)),
        ];
        var files = parsed.GetValue(Out) is { } kept ? new AuditFiles(kept) : null;
        var (compared, differ, place) = (0, 0, 0);
        foreach (var story in stories)
        {
            place++;
            var (both, count, differences) = await AuditDiff.RunAsync(etcd, vigil, story, stop);
            compared += count;
            differ += differences.Count;
            Console.WriteLine($"{story.Title}: {count} compared, {differences.Count} differ");
            foreach (var difference in differences)
            {
                Console.WriteLine(difference);
            }

            if (files is not null && differences.Count > 0)
            {
                await files.KeepAsync($"story-{place}-etcd", both[0], etcd.Name);
                await files.KeepAsync($"story-{place}-vigil", both[1], vigil.Name);
            }
        }

        var servers = $"{etcd.Name} and {vigil.Name}";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{stories.Length} scripts, {compared:n0} responses and watches of {servers}: {differ} differ"));
        return differ > 0 ? ExitCodes.Broken : ExitCodes.Held;
    }
}
