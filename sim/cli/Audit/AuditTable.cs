using System.Globalization;
using System.Text;
using Vigil.Sim.Audit;

namespace Vigil.Sim.Cli;

/// <summary>Formats the results of an audit.</summary>
internal static class AuditTable
{
    /// <summary>Formats the table.</summary>
    public static string Write(string server, AuditRun run)
    {
        var text = new StringBuilder();
        text.AppendLine().AppendLine(
            CultureInfo.InvariantCulture,
            $"{server}: {run.Rounds:n0} rounds, {run.Operations:n0} calls, {run.Events:n0} watch events");
        if (run.Undecided > 0)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"{run.Undecided:n0} rounds were inconclusive");
        }

        foreach (var (note, times) in run.Notes)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"note ({times} times)  {note}");
        }

        foreach (var what in run.LeftOut)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"left out  {what}");
        }

        foreach (var found in run.Found)
        {
            text.AppendLine(
                CultureInfo.InvariantCulture,
                $"BROKEN  {found.First.Law} in {found.Rounds:n0} rounds, first after {found.After.TotalSeconds:n0} s; "
                    + $"{found.Smallest.Size} steps: {found.Path}");
        }

        return text.AppendLine(run.Rounds == 0 ? "no round was finished"
            : run.Found.Count == 0 ? "all properties passed"
            : $"replay    {ThisProgram.Name} audit replay FILE --runs 10").ToString();
    }
}
