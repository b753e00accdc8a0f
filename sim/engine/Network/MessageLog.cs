namespace Vigil.Sim.Engine;

/// <summary>Records the messages of one execution, to explain it. Recording does not change an execution.</summary>
internal sealed class MessageLog
{
    /// <summary>The <see cref="LogPlace.Order"/> that <see cref="OnPlace"/> receives when a test fails.</summary>
    public const int Failure = -1;

    private readonly List<MessageRecord> _messages = [];
    private readonly SortedDictionary<long, LogPlace> _history = [];
    private Scheduler? _scheduler;
    private long _seq;
    private int _order;
    private int _calls;

    /// <summary>Receives the <see cref="LogPlace.Order"/> of each event while it happens; null for none.</summary>
    public Action<int>? OnPlace { get; init; }

    /// <summary>Every message, in the order in which they were sent.</summary>
    public IReadOnlyList<MessageRecord> Messages => _messages;

    /// <summary>The position of each history entry among the messages, by the entry's number.</summary>
    public IReadOnlyDictionary<long, LogPlace> History => _history;

    /// <summary>The states of the servers, in order; null if no report needs them.</summary>
    public List<StepFact>? Facts { get; init; }

    /// <summary>Adds a fact that holds from the next recorded event on.</summary>
    public void Observe(object fact) => Facts?.Add(new StepFact(_order + 1, fact));

    /// <summary>Starts recording.</summary>
    internal void Begin(Scheduler scheduler) => _scheduler = scheduler;

    /// <summary>Called when the history has a new entry.</summary>
    internal void Recorded(long seq)
    {
        _seq = seq;
        _history.Add(seq, Here());
    }

    /// <summary>Returns a number for a new call, which all its messages share.</summary>
    internal int NewCall() => ++_calls;

    internal MessageRecord Sent(string from, string to, string method, int call, bool isRequest, Frame frame)
    {
        var message = new MessageRecord(_messages.Count, from, to, method, call, isRequest, frame, Here());
        _messages.Add(message);
        return message;
    }

    internal LogPlace Here()
    {
        var scheduler = _scheduler ?? throw new InvalidOperationException("The message log has no scheduler.");
        OnPlace?.Invoke(_order + 1);
        return new LogPlace(_seq, ++_order, scheduler.Choices.Made.Count, scheduler.Now);
    }
}
