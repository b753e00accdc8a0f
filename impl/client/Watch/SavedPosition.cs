using System.Runtime.CompilerServices;

namespace Vigil.Client;

/// <summary>The position of one watch in a cursor store. Not thread-safe.</summary>
internal sealed class SavedPosition(IWatchCursorStore cursors, string name)
{
    private WatchPosition? _last;

    /// <summary>Returns null for a watch without a cursor store.</summary>
    public static SavedPosition? For(IWatchCursorStore? cursors, string name) =>
        cursors is null ? null : new(cursors, name);

    /// <exception cref="ArgumentException">The options of a watch have a cursor store, but no name.</exception>
    public static void Check(
        IWatchCursorStore? cursors, string name, [CallerArgumentExpression(nameof(name))] string option = "")
    {
        if (cursors is not null && string.IsNullOrEmpty(name))
        {
            throw new ArgumentException("A watch with a CursorStore needs a CursorName.", option);
        }
    }

    /// <summary>Loads the position; null if none is saved.</summary>
    /// <param name="startRevision">The start revision in the watch's options, which may be in the future.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async ValueTask<WatchPosition?> LoadAsync(long startRevision, CancellationToken cancellationToken)
    {
        _last = await cursors.LoadAsync(name, cancellationToken);

        // Any other position follows a revision that has existed.
        return _last is { NextRevision: var next and > 0 } && _last.Store == default && next != startRevision
            ? _last with { Store = new StoreMark(ClusterId: 0, next - 1) }
            : _last;
    }

    /// <summary>Checks whether a watch can continue from a position. Otherwise, it needs a snapshot.</summary>
    /// <exception cref="InvalidOperationException">It needs a snapshot, but its options allow none.</exception>
    public bool Fits(WatchPosition position, ulong scope, bool allowsSnapshot)
    {
        var fits = position.Scope == 0 || position.Scope == scope;
        return fits || allowsSnapshot
            ? fits
            : throw new InvalidOperationException(
                $"The position '{name}' was saved by a watch with another range, namespace or filter, so this watch"
                + " would miss changes. Set SnapshotFirst or Resync, or use another CursorName.");
    }

    /// <summary>Saves a position, unless it is saved already.</summary>
    public async ValueTask SaveAsync(WatchPosition position, CancellationToken cancellationToken)
    {
        if (position != _last)
        {
            await cursors.SaveAsync(name, position, cancellationToken);
            _last = position;
        }
    }
}
