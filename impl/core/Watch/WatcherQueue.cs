namespace Vigil.Core;

/// <summary>Decides which watcher of a stream is read next.</summary>
/// <remarks>Guarded by the store's lock.</remarks>
/// <param name="answers">The stream's other responses, which hold its pending progress.</param>
internal sealed class WatcherQueue(StreamAnswers answers)
{
    /// <summary>The watchers with work, in the order in which they get their turns.</summary>
    private readonly LinkedList<Watcher> _ready = new();

    /// <summary>Those at the front of <see cref="_ready"/> that must wait until progress was reported.</summary>
    private readonly LinkedList<Watcher> _waiting = new();

    /// <summary>The first revision that one of them may have to deliver.</summary>
    private long _waitingFrom = long.MaxValue;

    /// <summary>How often a watcher got a turn to read history.</summary>
    public long HistoryTurns { get; set; }

    /// <summary>How often a watcher in the queue was passed over because it must wait for progress.</summary>
    public long PassedOver { get; private set; }

    public bool IsEmpty => _ready.Count + _waiting.Count == 0;

    public void Enqueue(Watcher watcher)
    {
        if (watcher.IsReady)
        {
            return;
        }

        watcher.ReadySince = HistoryTurns;
        _ready.AddLast(watcher.Turn);
    }

    /// <summary>Gives a watcher that has to wait for memory the next turn again.</summary>
    public void Postpone(Watcher watcher)
    {
        HistoryTurns -= watcher.State == WatcherState.Unsynced ? 1 : 0;
        _ready.AddFirst(watcher.Turn);
    }

    /// <summary>
    /// Takes the first watcher with work from the queue; if progress is pending, the first one that blocks it.
    /// </summary>
    public Watcher? Dequeue()
    {
        var last = answers.Promised > 0 ? answers.Promised : long.MaxValue;
        if (_waitingFrom <= last)
        {
            _waitingFrom = long.MaxValue;
            while (_waiting.Last is { } latest)
            {
                _waiting.RemoveLast();
                _ready.AddFirst(latest);
            }
        }

        while (_ready.First is { } next)
        {
            _ready.RemoveFirst();
            if (next.Value.UnreadFrom <= last)
            {
                return next.Value;
            }

            PassedOver++;
            _waiting.AddLast(next);
            _waitingFrom = Math.Min(_waitingFrom, next.Value.UnreadFrom);
        }

        return null;
    }

    public void Clear()
    {
        _ready.Clear();
        _waiting.Clear();
    }
}
