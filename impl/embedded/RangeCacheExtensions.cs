using Vigil.Client.Caching;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Opens a <see cref="RangeCache"/> on a <see cref="VigilStore"/>.</summary>
public static class RangeCacheExtensions
{
    extension(RangeCache)
    {
        /// <summary>Creates a cache that reads a range and keeps it up to date until the cache is disposed.</summary>
        /// <param name="store">The store. Dispose the cache before the store, or the cache fails.</param>
        /// <param name="range">The keys to cache. The cache holds all of them in memory.</param>
        /// <param name="cancellationToken">A token that cancels the wait for the first read.</param>
        /// <exception cref="StoreException">The range doesn't fit in memory.</exception>
        public static Task<RangeCache> OpenAsync(
            VigilStore store, KeyRange range, CancellationToken cancellationToken = default) =>
            OpenAsync(store, range, onChanged: null, cancellationToken);

        /// <summary>Creates a cache that also reports each change of its range to a handler.</summary>
        /// <param name="store">The store. Dispose the cache before the store, or the cache fails.</param>
        /// <param name="range">The keys to cache. The cache holds all of them in memory.</param>
        /// <param name="onChanged">
        /// The handler of changes, or <see langword="null"/> for none. It has processed the first read when the task
        /// completes.
        /// </param>
        /// <param name="cancellationToken">A token that cancels the wait for the first read.</param>
        /// <exception cref="StoreException">The range doesn't fit in memory.</exception>
        public static Task<RangeCache> OpenAsync(
            VigilStore store,
            KeyRange range,
            RangeChangeHandler? onChanged,
            CancellationToken cancellationToken = default)
        {
            ArgumentNullException.ThrowIfNull(store);
            var options = StoreWatchOptions.For(range) with { SnapshotFirst = true, Resync = true };
            RequestCheck.CheckWatch(options, nameof(range));
            return RangeCache.OpenAsync(
                (health, ending) => store.Backend.OpenFeed(options, health, ending),
                store.Backend.Time,
                onChanged,
                cancellationToken);
        }
    }
}
