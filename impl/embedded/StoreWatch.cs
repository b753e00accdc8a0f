using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>A watch with a fixed start. Each enumeration has its own stream, which it closes when it ends.</summary>
internal sealed class StoreWatch : IStoreWatch
{
    private readonly StoreEngine _engine;
    private readonly StoreWatchOptions _options;
    private readonly long _start;

    /// <summary>The stream that <see cref="ReadResponsesAsync"/> has opened last.</summary>
    private volatile WatchStream? _stream;

    /// <summary>Fixes the start now, so that no write between this call and the enumeration is missed.</summary>
    /// <param name="engine">The store.</param>
    /// <param name="options">What the watch delivers.</param>
    /// <param name="name">The name of the caller's parameter, for exceptions.</param>
    public StoreWatch(StoreEngine engine, StoreWatchOptions options, string name)
    {
        RequestCheck.CheckWatch(options, name);

        (_engine, _options) = (engine, options);
        _start = options.StartRevision > 0 ? options.StartRevision : engine.Store.CurrentRevision + 1;
    }

    /// <summary>Delivers single events. The options must not ask for snapshots.</summary>
    public async IAsyncEnumerable<Event> ReadEventsAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var held = new HeldResult(_engine);
        using var stream = Open(_start, held);
        while (true)
        {
            if (!TryBorrow(stream, held, out var response, cancellationToken))
            {
                await held.WaitIfBusyAsync(stream, cancellationToken);
                await stream.WaitToReadAsync(cancellationToken);
            }

            for (var i = 0; i < response.Events.Length; i++)
            {
                _engine.ThrowIfEnded(cancellationToken);
                yield return response.Events.Span[i].Detach();
            }
        }
    }

    /// <summary>Requests a response that has only a position. It is for a watch with one enumeration.</summary>
    public void RequestProgress() => _stream?.RequestProgress();

    /// <summary>Delivers whole revisions and snapshots.</summary>
    public async IAsyncEnumerable<StoreWatchResponse> ReadResponsesAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var scope = _options.ForClient().Scope;
        var cursor = StoreCursor.For(_engine, _options, scope);
        long? start = _options.SnapshotFirst ? null : _start;
        start = cursor is null ? start : await cursor.ResumeAsync(start, cancellationToken);
        cursor = _options.CursorStore is null ? null : cursor;
        using var held = new HeldResult(_engine);
        for (; ; start = null)
        {
            var snapshot = start is null ? await held.ReadAsync(new RangeOp(_options.Range), cancellationToken) : null;
            var next = snapshot?.Revision + 1 ?? start.GetValueOrDefault();
            using var stream = _stream = Open(next, held);
            if (snapshot is not null)
            {
                yield return new StoreWatchResponse(snapshot)
                {
                    Position = StoreCursor.PositionAt(_engine, next, scope),
                };

                // The iterator would otherwise keep the whole range in memory.
                snapshot = null;
            }

            await (cursor?.SaveAsync(next, cancellationToken) ?? ValueTask.CompletedTask);
            WatchResponse response;
            do
            {
                if (cursor is not null && (cancellationToken.IsCancellationRequested || _engine.IsClosed))
                {
                    await cursor.AdvanceAsync(stream);
                }

                if (!TryBorrow(stream, held, out response, cancellationToken))
                {
                    await held.WaitIfBusyAsync(stream, cancellationToken);
                    await (cursor?.WaitToReadAsync(stream, cancellationToken)
                        ?? stream.WaitToReadAsync(cancellationToken));
                }
                else if (response.Kind == WatchResponseKind.Events)
                {
                    next = response.Events.Span[^1].Kv.ModRevision + 1;
                    yield return new StoreWatchResponse(stream.KeepBorrowed())
                    {
                        Position = StoreCursor.PositionAt(_engine, next, scope),
                    };
                    await (cursor?.SaveAsync(next, cancellationToken) ?? ValueTask.CompletedTask);
                }
                else if (response.Kind == WatchResponseKind.Progress)
                {
                    yield return new StoreWatchResponse([]) { Position = new(response.Revision + 1) };
                }
            }
            while (response.Kind != WatchResponseKind.Canceled);
        }
    }

    /// <summary>Delivers single events until the watch has passed a revision that the store has reached.</summary>
    public async IAsyncEnumerable<Event> ReadThroughAsync(
        long last, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var held = new HeldResult(_engine);
        using var stream = Open(_start, held, requestsProgress: true);
        WatchResponse response;
        do
        {
            if (!TryBorrow(stream, held, out response, cancellationToken))
            {
                await held.WaitIfBusyAsync(stream, cancellationToken);
                await stream.WaitToReadAsync(cancellationToken);
            }

            foreach (var change in response.Events.IsEmpty ? [] : stream.KeepBorrowed())
            {
                if (change.Kv.ModRevision > last)
                {
                    yield break;
                }

                yield return change;
            }
        }
        while (response.Kind != WatchResponseKind.Progress);
    }

    private WatchStream Open(long start, HeldResult held, bool requestsProgress = false)
    {
        try
        {
            _engine.Memory.AdmitWatch(_engine.Member);
            var stream = held.OpenStream();
            stream.Create(new WatchOptions
            {
                Range = _options.Range,
                StartRevision = start,
                PrevKv = _options.PrevKv,
                NoPut = _options.NoPut,
                NoDelete = _options.NoDelete,
            });
            if (requestsProgress)
            {
                stream.RequestProgress();
            }

            return stream;
        }
        catch (ObjectDisposedException)
        {
            throw _engine.ClosedException();
        }
    }

    /// <summary>Takes one step. A compaction or a revision that is too large cancels the watch.</summary>
    private bool TryBorrow(
        WatchStream stream, HeldResult held, out WatchResponse response, CancellationToken cancellationToken)
    {
        _engine.ThrowIfEnded(cancellationToken);
        try
        {
            var isRead = held.TryBorrow(stream, out response);
            if (response.Kind == WatchResponseKind.Refused)
            {
                // The options were checked, so only memory can be the reason.
                throw new StoreException(StoreError.NoSpace, $"{response.CancelReason}");
            }

            return response.Kind != WatchResponseKind.Canceled || _options.Resync ? isRead
                : response.CompactRevision > 0
                    ? throw _options.CompactedAt(response.CompactRevision)
                : throw new StoreException(StoreError.NoSpace, $"{response.CancelReason}");
        }
        catch (StorageException e)
        {
            // A value file is damaged, or the node has closed it.
            throw _engine.IsClosed ? _engine.ClosedException() : new IOException(e.ForLibrary().Message, e);
        }
    }
}
