using Vigil.Core;
using Vigil.Properties.Store;
using Vigil.Sim.Harness.Checks;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Reads a <see cref="WatchStream"/>: with the public API, or in single steps as the server does.</summary>
internal sealed class CoreReader(Target target, ModelHistory model, List<object> usedOptions, bool borrows)
    : IWatchReader
{
    private readonly SortedDictionary<long, ExpectedWatch> _watches = [];
    private readonly HashSet<long> _unconfirmed = [];
    private readonly HashSet<long> _canceled = [];
    private WatchStream _stream = target.Store.OpenStream();
    private Task _waiting = Task.CompletedTask;

    /// <summary>Above the IDs that the stream assigns.</summary>
    private long _chosenId = 1_000_000;

    /// <summary>The revision that a requested progress notification must reach; null if none is due.</summary>
    private long? _progressDue;

    public bool HasEnded => _stream.IsClosed;

    public void Create(ExpectedWatch watch)
    {
        var options = new WatchOptions
        {
            Range = CoreModelBridge.ToRange(watch.Range),
            StartRevision = watch.StartRevision,
            PrevKv = watch.Settings.PrevKv,
            NoPut = watch.Settings.NoPut,
            NoDelete = watch.Settings.NoDelete,
            ProgressNotify = watch.Settings.ProgressNotify,
            Fragment = watch.Settings.Fragment,
            WatchId = watch.Settings.ChoosesId ? ++_chosenId : 0,
        };
        usedOptions.Add(options);
        var id = _stream.Create(options) ?? throw new BrokenException($"The store rejected {options}.");
        watch.Require(_watches.TryAdd(id, watch) && (options.WatchId == 0 || options.WatchId == id), "has a wrong ID");
        _unconfirmed.Add(id);

        // A stream reports no progress while a watcher waits for its start revision.
        _progressDue = watch.StartsInFuture ? null : _progressDue;
    }

    public void Cancel(Step.Cancel step)
    {
        foreach (var id in step.Select(_watches.Keys.Except(_canceled)))
        {
            _watches[id].Require(_stream.Cancel(id), "could not be canceled");
            _canceled.Add(id);
        }
    }

    public Task<bool> ReadAsync()
    {
        // The reader keeps an incomplete wait, so a lost wake-up shows as a gap.
        _waiting = _waiting.IsCompleted ? _stream.WaitToReadAsync(CancellationToken.None).AsTask() : _waiting;
        if (!_waiting.IsCompleted)
        {
            CheckIdle();
            return Task.FromResult(false);
        }

        if (borrows ? _stream.TryBorrow(out var response) : _stream.TryRead(out response))
        {
            Check(response);
        }

        return Task.FromResult(true);
    }

    public Task RequestProgressAsync()
    {
        _stream.RequestProgress();
        _progressDue = _watches.Values.Any(watch => watch.StartsInFuture) ? _progressDue : model.State.Revision;
        return Task.CompletedTask;
    }

    public Task ResumeAsync()
    {
        var open = _watches.ExceptBy(_canceled, watch => watch.Key).Select(watch => watch.Value).ToList();
        _stream.Dispose();
        _watches.Clear();
        _unconfirmed.Clear();
        _canceled.Clear();
        (_stream, _progressDue) = (target.Store.OpenStream(), null);
        open.ForEach(watch => Create(watch.From(watch.Next)));
        return Task.CompletedTask;
    }

    public Task CloseAsync()
    {
        _stream.Dispose();
        return Task.CompletedTask;
    }

    private void CheckIdle()
    {
        foreach (var (id, watch) in _watches)
        {
            watch.Require(!_unconfirmed.Contains(id), "never reported its creation");
            watch.Require(!_canceled.Contains(id), "never reported its cancellation");
            watch.Require(_progressDue is null, "never got the requested progress notification");
            watch.OnIdle(staysConnected: true);
        }
    }

    private void Check(WatchResponse response)
    {
        var id = response.WatchId;
        if (response is { Kind: WatchResponseKind.Progress, WatchId: WatchResponse.NoWatchId })
        {
            _progressDue = response.Revision >= _progressDue ? null : _progressDue;
            foreach (var confirmed in _watches.Keys.Except(_unconfirmed).Except(_canceled))
            {
                _watches[confirmed].OnProgress(response.Revision);
            }

            return;
        }

        var watch = _watches.GetValueOrDefault(id)
            ?? throw new BrokenException($"A stream delivered {response.Kind} for the unknown watch {id}.");
        var isCreation = response.Kind == WatchResponseKind.Created;
        watch.Require(_unconfirmed.Remove(id) == isCreation, "did not report its creation first and only once");
        switch (response.Kind)
        {
            case WatchResponseKind.Events:
                CheckEvents(watch, response);
                break;
            case WatchResponseKind.Progress:
                watch.Require(watch.Settings.ProgressNotify, "got a progress notification that it did not request");
                watch.OnProgress(response.Revision);
                break;
            case WatchResponseKind.Canceled when response.CompactRevision > 0:
                watch.OnCompacted(response.CompactRevision);
                _canceled.Remove(id);
                _watches.Remove(id);
                break;
            case WatchResponseKind.Canceled or WatchResponseKind.Refused:
                watch.Require(_canceled.Remove(id), $"ended unexpectedly: {response.CancelReason}");
                _watches.Remove(id);
                break;
        }
    }

    private void CheckEvents(ExpectedWatch watch, WatchResponse response)
    {
        var events = Array.ConvertAll(response.Events.ToArray(), CoreCalls.ToModel);
        watch.Require(!_canceled.Contains(response.WatchId), "delivered events after its cancellation");
        watch.OnEvents(events, response.Revision, hasPrevious: watch.Settings.PrevKv);
        watch.Require(
            events.Length <= target.Store.Options.BatchEventsMax || events[0].Revision == events[^1].Revision,
            "exceeded BatchEventsMax");
    }
}
