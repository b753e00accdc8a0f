namespace Vigil.Sim.Engine;

/// <summary>Describes the actions of a path, and their effects.</summary>
/// <param name="onLine">Also receives each line; null for no callback.</param>
internal sealed class StateTrace(Action<string, string>? onLine = null)
{
    private readonly List<TraceLine> _lines = [];
    private readonly List<StepFact> _facts = [];
    private readonly List<(object Channel, int Line)> _inFlight = [];
    private int _choices;

    /// <summary>The lines, in order.</summary>
    public IReadOnlyList<TraceLine> Lines => _lines;

    /// <summary>The facts for the HTML report, in order.</summary>
    public IReadOnlyList<StepFact> Facts => _facts;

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

    /// <summary>Adds a fact that holds from the last line on.</summary>
    public void Observe(object fact) => _facts.Add(new StepFact(_lines.Count - 1, fact));

    /// <summary>Records that the last line sends a message on a channel that keeps its messages in order.</summary>
    public void Send(object channel) => _inFlight.Add((channel, _lines.Count - 1));

    /// <summary>Records that the last line takes the oldest message of a channel.</summary>
    public void Receive(object channel)
    {
        var oldest = _inFlight.FindIndex(message => message.Channel.Equals(channel));
        _lines[^1] = _lines[^1] with { Source = _inFlight[oldest].Line };
        _inFlight.RemoveAt(oldest);
    }

    /// <summary>Records that the messages of a channel never arrive.</summary>
    public void Drop(object channel) => _inFlight.RemoveAll(message => message.Channel.Equals(channel));
}
