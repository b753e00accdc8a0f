using Vigil.Core;
using Xunit;

namespace Vigil.Properties.Coyote;

/// <summary>A stream that all tasks call and read. Each response must reach exactly one task.</summary>
internal sealed class SharedStream : IDisposable
{
    /// <summary>The watcher that sees all revisions. Tasks create and cancel further watchers.</summary>
    private const long FirstWatcher = 0;

    private readonly WatchStream _stream;
    private readonly List<long> _revisions = [];
    private readonly Dictionary<int, long> _reachedByTask = [];
    private int _unconfirmed;
    private bool _isCompacted;

    /// <summary>Opens the stream on an empty store.</summary>
    public SharedStream(WatchableStore store)
    {
        _stream = store.OpenStream();
        Call(task: 0, StreamCall.Create);
    }

    public void Call(int task, StreamCall call)
    {
        switch (call)
        {
            case StreamCall.TryRead when _stream.TryRead(out var response):
                Record(task, response);
                break;
            case StreamCall.Create:
                _unconfirmed++;
                _stream.Create(SmallStore.From(0) with { ProgressNotify = true });
                break;
            case StreamCall.Refuse:
                _unconfirmed++;
                _stream.Refuse("rejected");
                break;
            case StreamCall.Cancel:
                _stream.Cancel(FirstWatcher + 1);
                break;
            case StreamCall.RequestProgress:
                _stream.RequestProgress();
                break;
            case StreamCall.NotifyProgress:
                _stream.NotifyProgress();
                break;
        }
    }

    /// <summary>Reads the remaining responses after all tasks have ended. A lost response causes a deadlock.</summary>
    public async Task CheckAsync(long lastRevision)
    {
        _stream.RequestProgress();
        Call(task: 0, StreamCall.Refuse);
        await foreach (var response in _stream.ReadAllAsync(CancellationToken.None))
        {
            Record(task: 0, response);
            if (_unconfirmed == 0 && (_isCompacted || _revisions.Contains(lastRevision)))
            {
                break;
            }
        }

        Assert.Equal(Enumerable.Range(2, _revisions.Count).Select(revision => (long)revision), _revisions.Order());
    }

    public void Dispose() => _stream.Dispose();

    private void Record(int task, WatchResponse response)
    {
        var reached = _reachedByTask.GetValueOrDefault(task);
        switch (response)
        {
            case { Kind: WatchResponseKind.Created or WatchResponseKind.Refused }:
                _unconfirmed--;
                break;
            case { Kind: WatchResponseKind.Canceled, WatchId: FirstWatcher }:
                _isCompacted = true;
                break;
            case { Kind: WatchResponseKind.Progress, WatchId: <= FirstWatcher }:
                _reachedByTask[task] = Math.Max(reached, response.Revision);
                break;
            case { Kind: WatchResponseKind.Events, WatchId: FirstWatcher }:
                var revisions = response.Events.ToArray().Select(change => change.Revision.Main).Distinct().ToList();
                Assert.True(revisions[0] > reached, $"Revision {revisions[0]} was read after revision {reached}.");
                _reachedByTask[task] = revisions[^1];
                _revisions.AddRange(revisions);
                break;
        }
    }
}
