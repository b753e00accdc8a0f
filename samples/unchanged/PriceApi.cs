using System.Collections.Concurrent;
using System.Globalization;

namespace Vigil.Samples.Unchanged;

/// <summary>A minimal API that caches prices from a slow store.</summary>
/// <param name="isFixed">False for the version with the bug.</param>
public sealed class PriceApi(bool isFixed)
{
    private readonly ConcurrentDictionary<string, int> _store = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, int> _cache = new(StringComparer.Ordinal);
    private readonly object _gate = new();
    private int _changes;

    /// <summary>Adds the routes.</summary>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/prices/{item}", async (string item) =>
            (await ReadAsync(item)).ToString(CultureInfo.InvariantCulture));
        routes.MapPut("/prices/{item}/{price:int}", async (string item, int price) =>
        {
            await WriteAsync(item, price);
            return Results.NoContent();
        });
    }

    private async Task<int> ReadAsync(string item)
    {
        if (_cache.TryGetValue(item, out var known))
        {
            return known;
        }

        var changes = Volatile.Read(ref _changes);
        var price = _store.GetValueOrDefault(item);
        await Task.Delay(1);

        // The bug: the price may have changed in the meantime, and nothing removes the old one from the cache.
        lock (_gate)
        {
            if (!isFixed || changes == Volatile.Read(ref _changes))
            {
                _cache[item] = price;
            }
        }

        return price;
    }

    private async Task WriteAsync(string item, int price)
    {
        await Task.Delay(1);
        _store[item] = price;
        lock (_gate)
        {
            Interlocked.Increment(ref _changes);
            _cache.TryRemove(item, out _);
        }
    }
}
