using System.CommandLine;
using Vigil.Sim.Audit;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Cli;

/// <summary><c>sim audit check</c>: passes saved histories to the oracle.</summary>
internal static class AuditCheckCommand
{
    private static readonly Argument<string[]> Files = new("file")
    {
        Description = "The history files to check (.history.json).",
        Arity = ArgumentArity.OneOrMore,
    };

    public static Command Create()
    {
        var command = new Command(
            "check",
            "Checks a history that an audit or your own test harness has saved. No server is needed. Exits with code 1 "
            + "if a property is violated, 2 if the file is invalid, and 3 if the oracle can't decide.")
        {
            Files,
        };
        command.SetAction((parsed, _) => AuditErrors.CatchAsync(
            () => Task.FromResult(parsed.GetRequiredValue(Files).Select(Check).ToList() switch
            {
                var codes when codes.Contains(ExitCodes.Broken) => ExitCodes.Broken,
                var codes => codes.Max(),
            })));
        return command;
    }

    private static int Check(string path)
    {
        var (history, options) = HistoryFile.Read(path);
        var verdict = new HistoryOracle(options).Judge(history);
        var counts = $"{history.Operations.Count(call => call.IsOfClient):n0} calls, {verdict.Events:n0} watch events";
        foreach (var violation in verdict.Violations)
        {
            Console.WriteLine($"BROKEN    {violation}");
        }

        if (!history.Converged && history.Watches.Count > 0)
        {
            Console.WriteLine("left out  events that are missing at the end, because the file has no finalRevision");
        }

        var (text, code) = !verdict.Holds ? ("a property was violated", ExitCodes.Broken)
            : verdict.IsUndecided ? ("too many writes have an unknown outcome for a verdict", ExitCodes.Diverged)
            : ("all properties passed", ExitCodes.Held);
        Console.WriteLine($"{path}: {counts}; {text}");
        return code;
    }
}
