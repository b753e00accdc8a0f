namespace Vigil.Client;

/// <summary>Stores watch positions in memory, for consumers that fail and restart within one process.</summary>
/// <remarks>This class is thread-safe.</remarks>
internal sealed class MemoryCursorStore : IWatchCursorStore
{
    /// <summary>Guards <see cref="_positions"/>.</summary>
    private readonly object _gate = new();
    private readonly SortedDictionary<string, WatchPosition> _positions = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public ValueTask<WatchPosition?> LoadAsync(string name, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(_positions.GetValueOrDefault(name));
        }
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(string name, WatchPosition position, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _positions[name] = position;
        }

        return ValueTask.CompletedTask;
    }
}
