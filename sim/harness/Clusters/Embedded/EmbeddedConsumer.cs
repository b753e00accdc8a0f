using Vigil.Core;
using Vigil.Embedded;

namespace Vigil.Sim.Harness;

/// <summary>
/// Consumes a watch of an embedded store as applications do. It keeps responses, falls behind, is canceled, and
/// resumes after the last revision that it has processed.
/// </summary>
internal sealed class EmbeddedConsumer(
    int client,
    WatchStep step,
    Model.WatchRequest request,
    EmbeddedApp app,
    HistoryRecorder history,
    Action<Law, string> fail)
{
    private readonly List<(IReadOnlyList<Event> Kept, Model.WatchEvent[] Recorded)> _responses = [];
    private WatchRecord _record = history.StartWatch(client, request);
    private ReaderPauses _pauses = new(app.Process.Clock);
    private CancellationTokenSource _cancellation = new();
    private bool _needsSnapshot = step.SnapshotFirst;

    /// <summary>The revision to resume from; null before the first start.</summary>
    private long? _next;

    /// <summary>The time between a cancellation and the resumption; null to stop for good.</summary>
    private TimeSpan? _absence;

    /// <summary>Whether the current enumeration began without history to read.</summary>
    private bool _beganUpToDate;

    /// <summary>Starts or resumes the watch. Its enumeration begins later, in another task.</summary>
    public void Start(VigilStore store)
    {
        if (_record.IsLive)
        {
            _pauses = new ReaderPauses(app.Process.Clock);
            var consume = Watch(store);
            _ = app.Process.Spawn($"watch {_record.Id}", () => RunAsync(store, consume));
        }
    }

    /// <summary>Cancels the watch. It resumes after <paramref name="absence"/>, unless that is null.</summary>
    public void Interrupt(TimeSpan? absence)
    {
        _absence = absence;
        _cancellation.Cancel();
    }

    /// <summary>Ends the consumer's pauses.</summary>
    public void Hurry() => _pauses.Hurry(wakes: true);

    /// <summary>Checks that no response has changed since it was delivered.</summary>
    public void CheckKeptResponses()
    {
        if (_responses.Exists(static one => !one.Kept.Select(WatchMapping.ToModel).SequenceEqual(one.Recorded)))
        {
            fail(Law.Faithful, $"{_record} kept a response whose events have changed since.");
        }
    }

    /// <summary>Calls <c>WatchAsync</c>, and returns the function that enumerates its result.</summary>
    private Func<Task> Watch(VigilStore store)
    {
        if (_next is not null || request.StartRevision > 0)
        {
            return Call(store);
        }

        // A watch from now doesn't report its start. Under this monitor, no write lands between the two calls.
        lock (app.Member)
        {
            return Call(store);
        }
    }

    private Func<Task> Call(VigilStore store)
    {
        _cancellation = new CancellationTokenSource();
        var options = request.ToEmbedded() with
        {
            StartRevision = _next ?? request.StartRevision,
            SnapshotFirst = _needsSnapshot,
            Resync = step.Resync,
        };
        if (_next is null)
        {
            history.Created(_record, store.CurrentRevision);
            _next = request.StartRevision > 0 ? request.StartRevision : store.CurrentRevision + 1;
        }
        else
        {
            history.Reconnected(_record, options.StartRevision);
        }

        if (options == StoreWatchOptions.For(options.Range) && _record.Id % 2 == 0)
        {
            var events = store.WatchAsync(options.Range);
            return () => ConsumeAsync(events);
        }

        var responses = store.WatchAsync(options, _cancellation.Token);
        return () => ConsumeAsync(responses);
    }

    private async Task RunAsync(VigilStore store, Func<Task> consume)
    {
        try
        {
            // With preemption, a write can land between this look and the start of the enumeration.
            _beganUpToDate = app.Interruptions is null && _next > store.CurrentRevision;
            await consume();
            fail(Law.InTime, $"{_record} ended without an exception.");
        }
        catch (WatchCompactedException compacted) when (!step.Resync)
        {
            history.Compacted(_record, compacted.CompactRevision);
        }
        catch (OperationCanceledException canceled) when (canceled.CancellationToken == _cancellation.Token)
        {
            if (_absence is { } absence)
            {
                await _pauses.RestAsync(step with { RestMs = (int)absence.TotalMilliseconds });
                await RunAsync(store, Watch(store));
            }
        }
        catch (Exception e) when (app.Explains(e))
        {
            // The watch resumes in the next process.
        }
    }

    private async Task ConsumeAsync(IAsyncEnumerable<StoreWatchResponse> responses)
    {
        // A response that was already on its way to a waiting consumer may still arrive.
        var wasCanceled = _cancellation.IsCancellationRequested;
        await foreach (var response in responses)
        {
            CheckNotCanceled(wasCanceled);
            if (response.Snapshot is { } snapshot)
            {
                Record(snapshot);
            }
            else
            {
                Record(response.Events);
            }

            _next = response.Revision + 1;
            await _pauses.RestAsync(step);
            wasCanceled = _cancellation.IsCancellationRequested;
        }
    }

    /// <summary>The oracle checks whole revisions, so the events that arrive without a wait are joined.</summary>
    private async Task ConsumeAsync(IAsyncEnumerable<Event> watch)
    {
        await using var events = watch.GetAsyncEnumerator(_cancellation.Token);
        var next = events.MoveNextAsync().AsTask();
        while (await next)
        {
            var batch = new List<Event>();
            var wasCanceled = _cancellation.IsCancellationRequested;
            do
            {
                CheckNotCanceled(wasCanceled && batch.Count > 0);
                batch.Add(events.Current);
                next = events.MoveNextAsync().AsTask();
            }
            while (next is { IsCompletedSuccessfully: true, Result: true });

            // An interrupted batch may end inside a revision. It is read again after the resumption.
            if (!next.IsCompleted || next.Exception?.InnerException is WatchCompactedException)
            {
                Record(batch);
                _next = batch[^1].Kv.ModRevision + 1;
                await _pauses.RestAsync(step);
            }
        }
    }

    private void CheckNotCanceled(bool wasCanceled)
    {
        if (wasCanceled)
        {
            fail(Law.InTime, $"{_record} delivered events that were requested after its cancellation.");
        }
    }

    private void Record(IReadOnlyList<Event> events)
    {
        Model.WatchEvent[] recorded = [.. events.Select(WatchMapping.ToModel)];
        _responses.Add((events, recorded));
        history.Events(_record, recorded[^1].Revision, recorded);
        var isUpToDate = _beganUpToDate && app.Stats is { BlockedTotal: 0, GivenUpTotal: 0 };
        if (request.PrevKv && isUpToDate && events.Any(static change => change is { IsCreate: false, PrevKv: null }))
        {
            fail(Law.PrevKvRight, $"{_record} was never behind, but an event lacks its previous pair.");
        }
    }

    /// <summary>A watch that continues from a snapshot is recorded as a new watch.</summary>
    private void Record(RangeResult snapshot)
    {
        if (!_needsSnapshot && !(step.Resync && _next < app.Stats.CompactRevision))
        {
            fail(Law.Filtered, $"{_record} got a snapshot that it neither requested nor needed.");
        }

        var pairs = snapshot.Kvs.Select(WatchMapping.ToModel).ToList();
        history.Closed(_record);
        history.Snapshot(new SnapshotRecord(
            _record.Id, history.Seq, snapshot.Revision, request.Range, IsNewest: false, pairs, IsHidden: false));
        _record = history.StartWatch(client, request with { StartRevision = snapshot.Revision + 1 });
        _needsSnapshot = false;
    }
}
