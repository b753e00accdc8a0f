using Vigil.Client;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <summary>Loads, verifies and saves the position of a watch of a store in this process. Not thread-safe.</summary>
internal sealed class StoreCursor(StoreEngine engine, StoreWatchOptions options, SavedPosition saved, ulong scope)
{
    /// <summary>How often the position of a watch without events advances.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private long _next;

    /// <summary>Returns null for a watch that has neither a cursor store nor a start position.</summary>
    public static StoreCursor? For(StoreEngine engine, StoreWatchOptions options, ulong scope) =>
        SavedPosition.For(options.CursorStore, options.CursorName, options.StartPosition) is { } saved
            ? new(engine, options, saved, scope)
            : null;

    /// <summary>The position of a watch that has delivered everything before a revision.</summary>
    public static WatchPosition PositionAt(StoreEngine engine, long next, ulong scope)
    {
        var reached = engine.Member.Header(Math.Min(next - 1, engine.Store.CurrentRevision));
        return new(next) { Store = StoreMark.Of(reached), Scope = scope };
    }

    /// <summary>Returns the revision from which the watch continues; null if it must begin with a snapshot.</summary>
    /// <param name="start">The result if there is no position.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="StoreResetException">The store was reset, and the options allow no snapshot.</exception>
    public async ValueTask<long?> ResumeAsync(long? start, CancellationToken cancellationToken)
    {
        if (await saved.LoadAsync(options.StartRevision, cancellationToken) is not { NextRevision: > 0 } position)
        {
            return start;
        }

        if (!saved.Fits(position, scope, allowsSnapshot: options.SnapshotFirst || options.Resync))
        {
            return null;
        }

        engine.ThrowIfEnded(cancellationToken);
        var present = new Api.RangeResponse { Header = engine.Member.Header(engine.Store.CurrentRevision) };
        if (engine.Store.Contains(position.Store.Epoch, position.Store.Revision) is { } containsSeen)
        {
            present.ContainsSeen = containsSeen;
        }

        return position.Store.FindReset(present) is not { } reset ? position.NextRevision
            : options.Resync ? null
            : throw reset;
    }

    /// <summary>Saves that the consumer has processed everything before a revision.</summary>
    public ValueTask SaveAsync(long next, CancellationToken cancellationToken)
    {
        _next = next;
        return saved.SaveAsync(PositionAt(engine, next, scope), cancellationToken);
    }

    /// <summary>Waits until a stream has work, or until the position has advanced after an interval.</summary>
    public async ValueTask<bool> WaitToReadAsync(WatchStream stream, CancellationToken cancellationToken)
    {
        using var interval = LongTimers.CancelAfter(Interval, engine.Options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(interval.Token, cancellationToken);
        try
        {
            return await stream.WaitToReadAsync(either.Token);
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            // After a cancellation, the next read throws with the caller's token.
            await AdvanceAsync(stream);
            return false;
        }
    }

    /// <summary>Saves the store's revision if the consumer has processed all events up to it.</summary>
    /// <remarks>It has no token, because it also runs when the watch has been canceled.</remarks>
    public ValueTask AdvanceAsync(WatchStream stream) => stream.IdleRevision is var idle && idle >= _next
        ? SaveAsync(idle + 1, CancellationToken.None)
        : ValueTask.CompletedTask;
}
