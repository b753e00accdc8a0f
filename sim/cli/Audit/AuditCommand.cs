using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Audit;
using Vigil.Sim.Audit.Files;
using Vigil.Sim.Audit.Stories;

namespace Vigil.Sim.Cli.Audit;

/// <summary>
/// <c>sim audit</c>: runs the simulator's clients and laws against real servers that speak etcd's protocol.
/// </summary>
internal static class AuditCommand
{
    private static readonly Option<int> Members = new("--members")
    {
        Description = "The number of members; random by default.",
    };

    private static readonly Option<Focus> About = new("--focus")
    {
        Description = "The kind of clients and faults; by default, a different one in each round.",
    };

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "The seed of the stories; real servers never do exactly the same twice.",
        DefaultValueFactory = static _ => 1,
    };

    private static readonly Option<int> Rounds = new("--rounds")
    {
        Description = "The maximum number of rounds; 0 for no limit.",
    };

    private static readonly Option<int> Seconds = new("--seconds")
    {
        Description = "No round starts after this time, in seconds; 0 for no limit. Without --rounds, 60 by default.",
    };

    private static readonly Option<int> RoundSeconds = new("--round-seconds")
    {
        Description = "The approximate length of a round, in seconds; by default, 7 for leases and clusters, otherwise "
            + "3.",
    };

    private static readonly Option<int> ShrinkSeconds = new("--shrink-seconds")
    {
        Description = "The maximum time to shrink a failure, in addition to --seconds; 0 to skip it.",
        DefaultValueFactory = static _ => 300,
    };

    private static readonly Option<string?> Out = new("--out", "-o")
    {
        Description = "A new or empty directory for the stories and histories of failures; by default, audits/ and the "
            + "time.",
    };

    private static readonly Option<bool> Stop = new("--stop")
    {
        Description = "Stop after the first round that fails.",
    };

    public static Command Create()
    {
        var command = new Command(
            "audit",
            "Tests real servers with etcd's API: runs clients and faults, and checks the simulator's laws. Exits with "
            + "1 if a law was broken, with 2 if the server can't be tested, and with 4 if it was stopped by ^C.")
        {
            Members, About, Seed, Rounds, Seconds, RoundSeconds, ShrinkSeconds, Out, Stop,
            AuditReplayCommand.Create(), AuditShrinkCommand.Create(), AuditDiffCommand.Create(),
        };
        TargetOptions.AddTo(command);
        command.Excludes(TargetOptions.Endpoints, "is only for members that the audit starts.", Members);
        command.SetAction((parsed, stop) => AuditErrors.CatchAsync(() => RunAsync(parsed, stop)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var target = TargetOptions.Read(parsed);
        if (parsed.GetValue(Members) is < 0 or > 9 || parsed.GetValue(Rounds) < 0 || parsed.GetValue(Seconds) < 0
            || parsed.GetValue(RoundSeconds) is < 0 or > 60 || parsed.GetValue(ShrinkSeconds) < 0)
        {
            throw new AuditException("--members must be from 1 to 9, --round-seconds from 0 to 60, "
                + "--rounds, --seconds and --shrink-seconds at least 0.");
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
