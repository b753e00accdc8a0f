namespace Vigil.Sim.Engine;

/// <summary>Records the messages of one execution, to explain it. Recording does not change an execution.</summary>
internal sealed class MessageLog
{
    /// <summary>The <see cref="LogPlace.Order"/> that <see cref="OnPlace"/> receives when a test fails.</summary>
    public const int Failure = -1;

    private readonly List<MessageRecord> _messages = [];
    private readonly SortedDictionary<long, LogPlace> _history = [];
    private readonly List<Func<IEnumerable<object>>> _followed = [];
    private Scheduler? _scheduler;
    private long _seq;
    private int _order;
    private int _calls;

    /// <summary>The event that the current step's changes belong to: its last note, or else its first event.</summary>
    private int _changedAt = 1;

    /// <summary>Receives the <see cref="LogPlace.Order"/> of each event while it happens; null for none.</summary>
    public Action<int>? OnPlace { get; init; }

    /// <summary>Every message, in the order in which they were sent.</summary>
    public IReadOnlyList<MessageRecord> Messages => _messages;

    /// <summary>The position of each history entry among the messages, by the entry's number.</summary>
    public IReadOnlyDictionary<long, LogPlace> History => _history;

    /// <summary>The states of the servers, in order; null if no report needs them.</summary>
    public List<StepFact>? Facts { get; init; }

    /// <summary>Adds a source of <see cref="Facts"/>, which is read at each note and after each step.</summary>
    /// <param name="readChanges">Returns what has changed since its last call. It must take no lock.</param>
    public void Follow(Func<IEnumerable<object>> readChanges) => _followed.Add(readChanges);

    /// <summary>Starts recording.</summary>
    internal void Begin(Scheduler scheduler)
    {
        _scheduler = scheduler;
        if (Facts is not null)
        {
            scheduler.StateLog = this;
            scheduler.OnStep += _ =>
            {
                ReadChanges();
                _changedAt = _order + 1;
            };
        }
    }

    /// <summary>Called when the history has a new entry.</summary>
    internal void Recorded(long seq)
    {
        _seq = seq;
        _history.Add(seq, Noted());
    }

    /// <summary>Returns a number for a new call, which all its messages share.</summary>
    internal int NewCall() => ++_calls;

    internal MessageRecord Sent(string from, string to, string method, int call, bool isRequest, Frame frame)
    {
        var message = new MessageRecord(_messages.Count, from, to, method, call, isRequest, frame, Here());
        _messages.Add(message);
        return message;
    }

    /// <summary>Returns the place of an event that is no message. The state that it describes holds there.</summary>
    internal LogPlace Noted()
    {
        _changedAt = _order + 1;
        ReadChanges();
        return Here();
    }

    internal LogPlace Here()
    {
        var scheduler = _scheduler ?? throw new InvalidOperationException("The message log has no scheduler.");
        OnPlace?.Invoke(_order + 1);
        return new LogPlace(_seq, ++_order, scheduler.Choices.Made.Count, scheduler.Now);
    }

    private void ReadChanges() =>
        Facts?.AddRange(_followed.SelectMany(static read => read()).Select(fact => new StepFact(_changedAt, fact)));
}
