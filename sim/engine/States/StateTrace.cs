namespace Vigil.Sim.Engine;

/// <summary>Describes the actions of a path, and their effects.</summary>
/// <param name="onLine">Also receives each line; null for no callback.</param>
internal sealed class StateTrace(Action<string, string>? onLine = null)
{
    private readonly List<TraceLine> _lines = [];
    private int _choices;

    /// <summary>The lines, in order.</summary>
    public IReadOnlyList<TraceLine> Lines => _lines;

    /// <summary>The number of actions.</summary>
    public int Steps { get; private set; }

    /// <summary>Starts the lines of the next action.</summary>
    /// <param name="choices">The number of choices so far.</param>
    public void BeginStep(int choices)
    {
        _choices = choices;
        Steps++;
    }

    /// <summary>Adds a line.</summary>
    public void Add(string who, string what)
    {
        onLine?.Invoke(who, what);
        _lines.Add(new TraceLine(At: null, who, what)
        {
            Place = new LogPlace { Order = _lines.Count, Choices = _choices },
        });
    }
}
