using System.Text;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Moves what an execution writes to the console into its trace, at the step that writes it.</summary>
/// <remarks>An execution runs on one thread, so the output of other threads still reaches the console.</remarks>
internal sealed class ConsoleNotes : IDisposable
{
    private static readonly AsyncLocal<bool> IsOnlyTraced = new();

    [ThreadStatic]
    private static ConsoleNotes? s_ofThread;

    private readonly MessageLog? _log;
    private readonly List<(LogPlace Place, StringBuilder Text)> _lines = [];
    private bool _isInLine;

    private ConsoleNotes(MessageLog? log) => _log = log;

    /// <summary>The lines so far.</summary>
    public IEnumerable<HistoryNote> Notes => _lines.Select(static line =>
        new HistoryNote(line.Place.Seq, "console", line.Text.ToString, IsViolation: false) { Place = line.Place });

    /// <summary>Discards the output of executions without a trace in this execution context.</summary>
    /// <remarks>A replay repeats its execution to verify it, and would print each line several times.</remarks>
    public static void KeepOnlyInTraces() => IsOnlyTraced.Value = true;

    /// <summary>Takes the output of this thread until the result is disposed of.</summary>
    /// <param name="log">The log of the execution; null if it has no trace.</param>
    /// <returns>Null if the output goes to the console.</returns>
    public static ConsoleNotes? Begin(MessageLog? log)
    {
        if (log is null && !IsOnlyTraced.Value)
        {
            return null;
        }

        _ = Diversion.IsInstalled.Value;
        return s_ofThread = new ConsoleNotes(log);
    }

    /// <inheritdoc/>
    public void Dispose() => s_ofThread = null;

    private void Add(char value)
    {
        if (_log is null || value == '\r')
        {
            return;
        }

        if (!_isInLine)
        {
            _lines.Add((_log.Here(), new StringBuilder()));
        }

        _isInLine = value != '\n';
        _lines[^1].Text.Append(value, _isInLine ? 1 : 0);
    }

    /// <summary>Replaces a writer of the console.</summary>
    private sealed class Diversion(TextWriter console) : TextWriter
    {
        public static readonly Lazy<bool> IsInstalled = new(static () =>
        {
            Console.SetOut(new Diversion(Console.Out) { NewLine = Console.Out.NewLine });
            Console.SetError(new Diversion(Console.Error) { NewLine = Console.Error.NewLine });
            return true;
        });

        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => Write($"{value}");

        public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

        public override void WriteLine(string? value) => Write(value + NewLine);

        public override void Write(string? value)
        {
            if (s_ofThread is not { } notes)
            {
                console.Write(value);
                return;
            }

            foreach (var character in value ?? "")
            {
                notes.Add(character);
            }
        }

        public override void Flush() => console.Flush();
    }
}
