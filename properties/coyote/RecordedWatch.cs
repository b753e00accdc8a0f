using Vigil.Core;
using Vigil.Sim.Harness;
using static Vigil.Properties.Coyote.RecordedStore;
using M = Vigil.Model;

namespace Vigil.Properties.Coyote;

/// <summary>One task's watch, which resumes as a client does: on a new stream, after the last revision seen.</summary>
internal sealed class RecordedWatch
{
    private readonly WatchableStore _store;
    private readonly HistoryRecorder _recorder;
    private readonly WatchRecord _record;
    private readonly KeyRange _range;
    private WatchStream? _stream;
    private long _next;
    private bool _isCreated;
    private bool _isOver;

    /// <summary>Starts a watch on a key or, for null, on all; from a revision or, for 0, from now.</summary>
    public RecordedWatch(WatchableStore store, HistoryRecorder recorder, int client, string? key, long start)
    {
        (_store, _recorder, _next) = (store, recorder, start);
        _range = key is null ? KeyRange.All : KeyRange.Exact(key);
        var range = key is null ? M.KeyRange.All : M.KeyRange.Of(ToBlob(key));
        _record = recorder.StartWatch(client, new M.WatchRequest(range) { StartRevision = start, PrevKv = true });
        Open();
    }

    /// <inheritdoc cref="Step.Read"/>
    public void Read()
    {
        while (!_isOver && Resume().TryRead(out var response))
        {
            Record(response);
            if (response.Kind == WatchResponseKind.Events)
            {
                return;
            }
        }
    }

    /// <inheritdoc cref="Step.Drop"/>
    public void Drop()
    {
        // Until a watch from now is confirmed, there is no revision to resume from.
        if (_next == 0)
        {
            Read();
        }

        _stream?.Dispose();
        _stream = null;
    }

    /// <summary>Waits and reads until the last write is delivered, or the watch is compacted.</summary>
    public async Task ReadToEndAsync()
    {
        while (!_isOver && await Resume().WaitToReadAsync(CancellationToken.None))
        {
            Read();
        }
    }

    private WatchStream Resume()
    {
        if (_stream is not null)
        {
            return _stream;
        }

        _recorder.Reconnected(_record);
        return Open();
    }

    private WatchStream Open()
    {
        _stream = _store.OpenStream();
        _stream.Create(new WatchOptions { Range = _range, StartRevision = _next, PrevKv = true });
        return _stream;
    }

    private void Record(WatchResponse response)
    {
        switch (response.Kind)
        {
            case WatchResponseKind.Created when _isCreated:
                break;
            case WatchResponseKind.Created:
                _isCreated = true;
                _next = _next == 0 ? response.Revision + 1 : _next;
                _recorder.Created(_record, response.Revision);
                break;
            case WatchResponseKind.Events:
                var events = response.Events.ToArray();
                _next = events[^1].Revision.Main + 1;
                _isOver = events[^1].Kv.Value == LastValue;
                _recorder.Events(_record, response.Revision, [.. events.Select(WatchMapping.ToModel)]);
                break;
            case WatchResponseKind.Canceled:
                _isOver = true;
                _recorder.Compacted(_record, response.CompactRevision);
                break;
            default:
                throw new InvalidOperationException($"The watch got a response of the kind {response.Kind}.");
        }
    }
}
