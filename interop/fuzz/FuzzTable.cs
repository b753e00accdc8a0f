using System.Globalization;
using Spectre.Console;
using Vigil.Interop.Fuzz.Messages;
using Vigil.Interop.Fuzz.Wire;

namespace Vigil.Interop.Fuzz;

/// <summary>Counts the outcomes of messages. Thread-safe.</summary>
internal sealed class FuzzTable
{
    private readonly object _gate = new();
    private readonly SortedDictionary<(bool IsForPeers, FuzzKind Kind), int[]> _rows = [];

    public void Add(FuzzMessage[] messages, Outcome[] outcomes)
    {
        lock (_gate)
        {
            foreach (var (message, outcome) in messages.Zip(outcomes))
            {
                var key = (message.IsForPeers, message.Kind);
                if (!_rows.TryGetValue(key, out var row))
                {
                    _rows.Add(key, row = new int[Enum.GetValues<Outcome>().Length]);
                }

                row[(int)outcome]++;
            }
        }
    }

    public void Write(TextWriter output, Targets targets)
    {
        var table = new Table().NoBorder().AddColumns("port", "wrong in");
        string[] counted = ["messages", "ended", "reset", "closed", "left"];
        table.AddColumns([.. counted.Select(static name => new TableColumn(name).RightAligned())]);
        lock (_gate)
        {
            foreach (var ((isForPeers, kind), row) in _rows)
            {
                var numbers = row.Prepend(row.Sum()).Select(n => n.ToString("N0", CultureInfo.InvariantCulture));
                table.AddRow([isForPeers ? "peers" : "clients", kind.ToString().ToLowerInvariant(), .. numbers]);
            }
        }

        AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(output) }).Write(table);
        foreach (var member in targets.Members)
        {
            output.WriteLine(
                $"{member.Name,-8}{member.Memory >> 20} MiB of memory, at most {member.MaxMemory >> 20};"
                + $" {member.Lines} lines logged");
        }
    }
}
