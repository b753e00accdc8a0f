using Vigil.Seams;

namespace Vigil.Core;

/// <summary>The state of a watcher relative to the store's writes.</summary>
internal enum WatcherState
{
    /// <summary>Receives every matching write as it happens.</summary>
    Synced,

    /// <summary>Behind: it reads history from its next revision on, whenever its buffer is empty.</summary>
    Unsynced,

    /// <summary>
    /// Its buffer was full when a write came: etcd's <c>victim</c>. It becomes unsynced once its reader has emptied
    /// the buffer.
    /// </summary>
    Blocked,

    /// <summary>Canceled. The buffered events are delivered first, then the cancellation.</summary>
    Canceled,
}

/// <summary>A watcher: its options, its position in history, and the events that wait for its reader.</summary>
/// <remarks>
/// <para>
/// For example, the current revision is 9. A watcher from the current revision is synced, and receives 10, 11 and 12.
/// Its reader doesn't read, and at 13 the buffer is full: the watcher is blocked, with 13 as its next revision. The
/// reader takes 10 to 12, and the watcher becomes unsynced. It reads 13 to 20 from history, and since 20 is current,
/// it is synced again. If 13 had been compacted meanwhile, it would have been canceled after 12. If all buffers
/// together had exceeded their limit, it would have released 10 to 12, and continued from 10.
/// </para>
/// <para>
/// The buffer contains exactly the matching events between what was last read and <see cref="NextRevision"/>,
/// exclusive. Guarded by the store's lock. Source: etcd <c>watchable_store.go</c>.
/// </para>
/// </remarks>
internal sealed class Watcher
{
    private WatcherState _state = WatcherState.Unsynced;
    private long _nextRevision;

    public Watcher(WatchStream stream, long id, WatchOptions options, EventBuffer buffer, long nextRevision)
    {
        Stream = stream;
        Id = id;
        Options = options;
        Buffer = buffer;
        NextRevision = nextRevision;
        buffer.Owner = this;
        Turn = new LinkedListNode<Watcher>(this);
        stream.BehindCount++;
    }

    public WatchStream Stream { get; }

    public long Id { get; }

    public WatchOptions Options { get; }

    public EventBuffer Buffer { get; }

    public WatcherState State { get => _state; private set => Move(value, _nextRevision); }

    /// <summary>
    /// The first revision that the watcher has not received. While it is synced, this is only a lower bound: it
    /// receives nothing below it, and has received everything up to the store's current revision.
    /// </summary>
    public long NextRevision { get => _nextRevision; private set => Move(_state, value); }

    /// <summary>The revision before which the key index is not tried again, because it was too expensive.</summary>
    public long ReadsLogUntil { get; set; }

    /// <summary>Whether no events were read since the last <see cref="WatchStream.NotifyProgress"/>.</summary>
    public bool IsQuiet { get; set; }

    /// <summary>Whether a progress response for this watcher is pending.</summary>
    public bool IsNotified { get; set; }

    /// <summary>The compacted revision that canceled the watcher; 0 if none did.</summary>
    public long CanceledByCompact { get; private set; }

    /// <summary>The place in the stream's queue of watchers with work.</summary>
    public LinkedListNode<Watcher> Turn { get; }

    public bool IsReady => Turn.List is not null;

    /// <summary>The stream's <see cref="WatcherQueue.HistoryTurns"/> when the watcher entered that queue.</summary>
    public long ReadySince { get; set; }

    /// <summary>True if the watcher may need events from history.</summary>
    public bool IsBehind => State is WatcherState.Unsynced or WatcherState.Blocked;

    /// <summary>True if a read from the stream can take events from the watcher, or advance it.</summary>
    public bool HasWork => !Buffer.IsEmpty || State is WatcherState.Unsynced or WatcherState.Canceled;

    /// <summary>
    /// The first revision from which events may still have to be read, or a cancellation because they can't be; the
    /// highest number if everything was read.
    /// </summary>
    public long UnreadFrom => !Buffer.IsEmpty ? Buffer.FirstRevision
        : State != WatcherState.Synced ? NextRevision
        : long.MaxValue;

    /// <summary>Whether its events have their previous pairs, which cost a read each.</summary>
    public bool WantsPrevious => Options.PrevKv;

    public bool Wants(EventType type) => type == EventType.Put ? !Options.NoPut : !Options.NoDelete;

    public void BecomeSynced(long nextRevision)
    {
        Invariant.Holds(State == WatcherState.Unsynced, "A watcher that is not unsynced caught up.");
        Invariant.Holds(nextRevision >= NextRevision, "The watcher's next revision went back.");
        State = WatcherState.Synced;
        Stream.BehindCount--;
        NextRevision = nextRevision;
    }

    public void BecomeBlocked(long nextRevision)
    {
        Invariant.Holds(State == WatcherState.Synced, "A watcher that is not synced was blocked.");
        Invariant.Holds(nextRevision >= NextRevision, "The watcher's next revision went back.");
        Invariant.Holds(!Buffer.IsEmpty, "A watcher with an empty buffer was blocked.");
        State = WatcherState.Blocked;
        Stream.BehindCount++;
        NextRevision = nextRevision;
    }

    /// <summary>
    /// Makes a synced watcher read from history what it missed when the store was replaced by a newer one.
    /// </summary>
    /// <param name="nextRevision">The first revision that it missed.</param>
    public void FallBehind(long nextRevision)
    {
        Invariant.Holds(State == WatcherState.Synced, "A watcher that is not synced fell behind.");
        Invariant.Holds(nextRevision >= NextRevision, "The watcher's next revision went back.");
        State = Buffer.IsEmpty ? WatcherState.Unsynced : WatcherState.Blocked;
        Stream.BehindCount++;
        NextRevision = nextRevision;
    }

    public void BecomeUnsynced()
    {
        Invariant.Holds(State == WatcherState.Blocked, "A watcher that is not blocked became unsynced.");
        Invariant.Holds(Buffer.IsEmpty, "A watcher with buffered events became unsynced.");
        State = WatcherState.Unsynced;
    }

    public void BecomeCanceled(long compactRevision)
    {
        Invariant.Holds(IsBehind, "Compaction canceled a watcher that is not behind.");
        Invariant.Holds(NextRevision < compactRevision, "A watcher was canceled whose history is retained.");
        State = WatcherState.Canceled;
        Stream.BehindCount--;
        CanceledByCompact = compactRevision;
    }

    /// <summary>
    /// Releases the buffer. The watcher is then behind from the first unread event. A canceled watcher stays
    /// canceled, and no later progress may be reported before its cancellation.
    /// </summary>
    public void Evict()
    {
        Invariant.Holds(!Buffer.IsEmpty, "An empty buffer was evicted.");
        NextRevision = Buffer.FirstRevision;
        if (State != WatcherState.Canceled)
        {
            if (State == WatcherState.Synced)
            {
                Stream.BehindCount++;
            }

            State = WatcherState.Unsynced;
        }

        Buffer.Clear();
    }

    /// <summary>Records that history was read up to <paramref name="nextRevision"/>, exclusive.</summary>
    public void Advance(long nextRevision)
    {
        Invariant.Holds(State == WatcherState.Unsynced, "A watcher that is not unsynced read history.");
        Invariant.Holds(nextRevision >= NextRevision, "The watcher's next revision went back.");
        NextRevision = nextRevision;
    }

    /// <summary>Changes the state and the position, and keeps <see cref="WatchRegistry.Behind"/> in order.</summary>
    private void Move(WatcherState state, long nextRevision)
    {
        if (IsBehind)
        {
            Stream.AllBehind.Remove(this);
        }

        (_state, _nextRevision) = (state, nextRevision);
        if (IsBehind)
        {
            Stream.AllBehind.Add(this);
        }
    }
}
