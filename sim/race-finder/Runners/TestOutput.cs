using System.Text;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// What a test writes to the console and to its framework. It is kept only for the execution that a report tells, and
/// only its end.
/// </summary>
internal sealed class TestOutput : TextWriter
{
    private const int MaxLength = 16_000;

    private static readonly StringBuilder Kept = new();
    private static readonly TextWriter Writer = Synchronized(new TestOutput());
    private static bool s_isKept;
    private static bool s_isCut;

    private TestOutput()
    {
    }

    /// <summary>The output of the last execution for which it was kept.</summary>
    public static string Text => s_isCut ? $"…{Kept}" : $"{Kept}";

    /// <inheritdoc/>
    public override Encoding Encoding => Encoding.UTF8;

    /// <summary>Takes over the console. Called before each execution, since one may end while it has another.</summary>
    public static void Begin(bool isKept)
    {
        Console.SetOut(Writer);
        Console.SetError(Writer);
        s_isKept = isKept;
        if (isKept)
        {
            Kept.Clear();
            s_isCut = false;
        }
    }

    /// <inheritdoc/>
    public override void Write(char value) => Write(s_isKept ? $"{value}" : null);

    /// <inheritdoc/>
    public override void Write(string? value)
    {
        if (s_isKept && value is [_, ..] && Kept is [] or [.., '\n']
            && ControlledThreads.Machines?.Current is { } process)
        {
            Kept.Append(process.Machine.Name).Append(": ");
        }

        if (s_isKept && Kept.Append(value).Length > 2 * MaxLength)
        {
            Kept.Remove(0, Kept.Length - MaxLength);
            s_isCut = true;
        }
    }
}
