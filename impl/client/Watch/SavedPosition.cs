using System.Runtime.CompilerServices;

namespace Vigil.Client;

/// <summary>The position of one watch, from its cursor store or from its options. Not thread-safe.</summary>
internal sealed class SavedPosition(IWatchCursorStore? cursors, string name, WatchPosition? start)
{
    /// <summary>The position in the cursor store; null if there is none.</summary>
    private WatchPosition? _last;

    /// <summary>Returns null for a watch that has neither a cursor store nor a start position.</summary>
    public static SavedPosition? For(IWatchCursorStore? cursors, string name, WatchPosition? start) =>
        cursors is null && !IsStart(start) ? null : new(cursors, name, IsStart(start) ? start : null);

    /// <summary>Whether the start position in a watch's options names a revision.</summary>
    public static bool IsStart(WatchPosition? start) => start is { NextRevision: > 0 };

    /// <exception cref="ArgumentException">The options of a watch have a cursor store, but no name.</exception>
    public static void Check(
        IWatchCursorStore? cursors, string name, [CallerArgumentExpression(nameof(name))] string option = "")
    {
        if (cursors is not null && string.IsNullOrEmpty(name))
        {
            throw new ArgumentException("A watch with a CursorStore needs a CursorName.", option);
        }
    }

    /// <summary>Loads the saved position, or else the start position; null if there is neither.</summary>
    /// <param name="startRevision">The start revision in the watch's options, which may be in the future.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async ValueTask<WatchPosition?> LoadAsync(long startRevision, CancellationToken cancellationToken)
    {
        _last = cursors is null ? null : await cursors.LoadAsync(name, cancellationToken);
        var position = _last ?? start;

        // Any other position follows a revision that has existed.
        return position is { NextRevision: var next and > 0 } && position.Store == default && next != startRevision
            ? position with { Store = new StoreMark(ClusterId: 0, next - 1) }
            : position;
    }

    /// <summary>Checks whether a watch can continue from a position. Otherwise, it needs a snapshot.</summary>
    /// <exception cref="InvalidOperationException">It needs a snapshot, but its options allow none.</exception>
    public bool Fits(WatchPosition position, ulong scope, bool allowsSnapshot)
    {
        var fits = position.Scope == 0 || position.Scope == scope;
        return fits || allowsSnapshot
            ? fits
            : throw new InvalidOperationException(
                $"{(_last is null ? "StartPosition" : $"The position '{name}'")} belongs to a watch with another range,"
                + " namespace or filter, so this watch would miss changes. Set SnapshotFirst or Resync, or use another"
                + $" {(_last is null ? "position" : "CursorName")}.");
    }

    /// <summary>Saves a position, unless it is saved already.</summary>
    public async ValueTask SaveAsync(WatchPosition position, CancellationToken cancellationToken)
    {
        if (cursors is not null && position != _last)
        {
            await cursors.SaveAsync(name, position, cancellationToken);
            _last = position;
        }
    }
}
