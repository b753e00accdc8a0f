using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>A <see cref="WatchStream"/> whose reader may lag by any amount. The model checks each response.</summary>
/// <param name="store">The store.</param>
/// <param name="model">The model, which gets the same writes and compactions.</param>
/// <param name="borrows">Whether to read in single steps as the server does, instead of with the public API.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class CoreStream(WatchableStore store, ModelStore model, bool borrows, Action<Law, string> fail)
    : IDisposable
{
    /// <summary>What an event takes besides its keys and values.</summary>
    private const int EventBytes = 160;

    private readonly WatchStream _stream = store.OpenStream();
    private readonly StreamChecker _checker = new(model);
    private readonly Dictionary<long, Action<Model.WatchResponse>> _callbacks = [];

    /// <summary>The reader keeps an incomplete wait, so a lost wake-up shows as a gap.</summary>
    private Task _waiting = Task.CompletedTask;

    /// <summary>The last response with events of the public API, and the events that it had when it was read.</summary>
    private (Core.WatchResponse Response, Event[] Events) _kept = (default, []);

    /// <summary>The number of history reads when the reader last had everything.</summary>
    private long _historyTurnsWhenIdle;

    /// <summary>Writes a line of the trace; null for no trace.</summary>
    public Action<Func<string>>? Log { get; init; }

    /// <summary>Receives each new watch, and returns the callback for its responses; null for none.</summary>
    public Func<WatchRequest, Action<Model.WatchResponse>>? OnWatch { get; init; }

    public bool IsClosed => _stream.IsClosed;

    /// <inheritdoc cref="StreamChecker.Watches"/>
    public IEnumerable<(long Id, WatchChecker Watch)> Watches => _checker.Watches;

    /// <summary>Creates a watch, and returns the options that the store got.</summary>
    public WatchOptions Create(WatchRequest request)
    {
        var options = request.ToCore();
        var id = _stream.Create(options);
        Log?.Invoke(() => $"creates watch {id}: {options}");
        var expected = _checker.Create(request);
        Require(id == expected, Law.Compatible, $"A new watch has the ID [{id}] instead of [{expected}].");
        if (id is { } created && OnWatch is not null)
        {
            _callbacks[created] = OnWatch(request);
        }

        return options;
    }

    public void Cancel(long id)
    {
        Log?.Invoke(() => $"cancels watch {id}");
        Require(_stream.Cancel(id) == _checker.Cancel(id), Law.Compatible, $"Cancel({id}) has a wrong result.");
    }

    public void RequestProgress()
    {
        Log?.Invoke(() => "requests progress");
        _stream.RequestProgress();
        _checker.RequestProgress();
    }

    /// <summary>Does the work of the server's progress timer.</summary>
    public void NotifyProgress()
    {
        _checker.Tick(isAtRest: !_waiting.IsCompleted);
        _stream.NotifyProgress();
    }

    /// <summary>Takes one step, and returns whether work is left. A reader that waits must have everything.</summary>
    public bool Read()
    {
        try
        {
            if (_waiting.IsCompleted)
            {
                Step();
            }

            if (!_waiting.IsCompleted)
            {
                _historyTurnsWhenIdle = _stream.Queue.HistoryTurns;
                _checker.Idle();
            }

            return _waiting.IsCompleted;
        }
        catch (WatchViolationException violation)
        {
            fail(Law.Of(violation), violation.Message);
            return false;
        }
    }

    public void Dispose() => _stream.Dispose();

    private static int BytesOf(Model.KeyValue? pair) => pair is null ? 0 : pair.Key.Length + pair.Value.Length;

    /// <remarks>Other calls may run wherever the store releases its lock.</remarks>
    private void Step()
    {
        var before = model.State;
        var isRead = borrows ? _stream.TryBorrow(out var response) : _stream.TryRead(out response);
        if (isRead)
        {
            Check(response.ToModel(), before.Revision);
        }

        _waiting = _stream.WaitToReadAsync(CancellationToken.None).AsTask();
        if (!borrows)
        {
            var hasWork = _waiting.IsCompleted && model.State == before;
            Require(isRead || !hasWork, Law.Reliable, "A stream has work left after TryRead has returned false.");
            var isUnchanged = _kept.Response.Events.Span.SequenceEqual(_kept.Events);
            Require(isUnchanged, Law.Faithful, "A later read has changed the events of a response.");
            _kept = response.Events.IsEmpty ? _kept : (response, response.Events.ToArray());
        }
    }

    private void Check(Model.WatchResponse response, long revisionBefore)
    {
        Log?.Invoke(() => $"reads {response}");
        if (response is Model.WatchResponse.Canceled { Reason.Length: > 0 } && IsTooLarge(response.WatchId))
        {
            _checker.Forget(response.WatchId);
            return;
        }

        var isUpToDate = _stream.Queue.HistoryTurns == _historyTurnsWhenIdle;
        _checker.Check(response.From(isUpToDate ? EventSource.Writes : EventSource.Unknown), revisionBefore);
        _callbacks.GetValueOrDefault(response.WatchId)?.Invoke(response);
        if (response is Model.WatchResponse.Events { Items: var events } && events[0].Revision < events[^1].Revision)
        {
            Require(events.Count <= store.Options.BatchEventsMax, Law.MemoryBounded, "A batch exceeds its limit.");
        }
    }

    /// <summary>Whether the next revision of a watch has more bytes than the store puts into a response.</summary>
    private bool IsTooLarge(long id)
    {
        var next = Watches.Where(one => one.Id == id)
            .SelectMany(one => one.Watch.Undelivered(model))
            .GroupBy(static change => change.Revision)
            .FirstOrDefault();
        return next?.Sum(static one => EventBytes + BytesOf(one.Kv) + BytesOf(one.PrevKv))
            > store.Options.RevisionBytesMax;
    }

    private void Require(bool holds, Law law, string problem)
    {
        if (!holds)
        {
            fail(law, problem);
        }
    }
}
