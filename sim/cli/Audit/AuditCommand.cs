using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Audit;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim audit</c>: runs the simulator's clients and laws against real servers that speak etcd's protocol.
/// </summary>
internal static class AuditCommand
{
    private static readonly Option<int> Members = new("--members")
    {
        Description = "The number of members to start, from 1 to 9. By default, each round has either one or three "
            + "members.",
        HelpName = "count",
    };

    private static readonly Option<Focus> About = new("--focus")
    {
        Description = "The area that the clients and faults concentrate on: watch, progress, compaction, lease, "
            + "members, conformance or soak. By default, the area changes from round to round.",
        HelpName = "area",
    };

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "The seed for generating the scripts. It does not determine their outcome, because real servers "
            + "are not deterministic.",
        CustomParser = SearchOptions.ParseAuditSeed,
        DefaultValueFactory = static _ => 1,
    };

    private static readonly Option<int> Rounds = new("--rounds")
    {
        Description = "The maximum number of rounds. Each round runs one generated script. The default, 0, means no "
            + "limit.",
        HelpName = "count",
    };

    private static readonly Option<int> Seconds = new("--seconds")
    {
        Description = "The time after which no new round starts, in seconds. The default is 60, or no limit if you "
            + "give --rounds.",
    };

    private static readonly Option<int> RoundSeconds = new("--round-seconds")
    {
        Description = "The approximate length of a round, in seconds, up to 60. The default is 7 for a cluster with "
            + "the focus lease or members, 28 for the focus soak, and 3 otherwise.",
    };

    private static readonly Option<int> ShrinkSeconds = new("--shrink-seconds")
    {
        Description = "The time limit for shrinking a failure, in seconds, in addition to --seconds. 0 skips "
            + "shrinking.",
        DefaultValueFactory = static _ => 300,
    };

    private static readonly Option<string?> Out = new("--out", "-o")
    {
        Description = "A new or empty folder for the scripts and histories of failures. The default is a folder in "
            + "audits/ that is named after the current time.",
        HelpName = "folder",
    };

    private static readonly Option<bool> Stop = new("--stop")
    {
        Description = "Stop after the first round that fails.",
    };

    public static Command Create()
    {
        var command = new Command(
            "audit",
            "Runs a black-box test of a real etcd-compatible server. The test runs clients, injects faults, and checks "
            + "the responses against the simulator's properties. Exits with code 1 if a property was violated, 2 if "
            + "the server cannot be tested, and 4 if you stop the test with Ctrl+C.")
        {
            Members, About, Seed, Rounds, Seconds, RoundSeconds, ShrinkSeconds, Out, Stop,
            AuditReplayCommand.Create(), AuditShrinkCommand.Create(), AuditDiffCommand.Create(),
            AuditCheckCommand.Create(),
        };
        TargetOptions.AddTo(command);
        command.Excludes(TargetOptions.Endpoints, "applies only to members that the audit starts.", Members);
        command.SetAction((parsed, stop) => AuditErrors.CatchAsync(() => RunAsync(parsed, stop)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var onlyKills = parsed.GetValue(About) == Focus.Soak && parsed.GetValue(Members) == 1;
        var target = TargetOptions.Read(parsed, onlyKills);
        if (parsed.GetValue(Members) is < 0 or > 9 || parsed.GetValue(Rounds) < 0 || parsed.GetValue(Seconds) < 0
            || parsed.GetValue(RoundSeconds) is < 0 or > 60 || parsed.GetValue(ShrinkSeconds) < 0)
        {
            throw new AuditException("--members must be from 1 to 9. --round-seconds must be from 0 to 60. --rounds, "
                + "--seconds and --shrink-seconds must be at least 0.");
        }

        var seconds = parsed.GetValue(Seconds) is > 0 and var given ? given : parsed.GetValue(Rounds) > 0 ? 0 : 60;
        var options = new AuditOptions
        {
            Members = parsed.GetValue(Members),
            Focus = parsed.GetValue(About),
            Seed = parsed.GetValue(Seed),
            Rounds = parsed.GetValue(Rounds) is > 0 and var rounds ? rounds : int.MaxValue,
            Time = seconds > 0 ? TimeSpan.FromSeconds(seconds) : TimeSpan.MaxValue,
            RoundSeconds = parsed.GetValue(RoundSeconds),
            ShrinkTime = TimeSpan.FromSeconds(parsed.GetValue(ShrinkSeconds)),
            StopsAtFailure = parsed.GetValue(Stop),
        };
        var directory = parsed.GetValue(Out) ?? Path.Combine("audits", DateTime.Now.ToString(
            "yyyy-MM-dd-HH.mm.ss", CultureInfo.InvariantCulture));
        var run = new AuditRun(target, options, new AuditFiles(directory), Console.WriteLine, TimeProvider.System);
        await run.RunAsync(stop);
        Console.Write(AuditTable.Write(target.Name, run));
        return run.Found.Count > 0 ? ExitCodes.Broken
            : stop.IsCancellationRequested ? ExitCodes.Stopped : ExitCodes.Held;
    }
}
