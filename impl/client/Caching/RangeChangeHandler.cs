using Vigil.Api;

namespace Vigil.Client.Caching;

/// <summary>Processes changes of a <see cref="RangeCache"/>.</summary>
/// <param name="view">The contents of the range after the changes.</param>
/// <param name="changes">
/// The puts and deletes that lead from the previous view to <paramref name="view"/>, in order. Each has the pair that
/// it replaces as its <see cref="Event.PrevKv"/>. Don't modify the pairs.
/// </param>
/// <param name="cancellationToken">A token that is canceled when the cache is disposed.</param>
/// <remarks>
/// <para>
/// The first call has a put for each key, and is also made for an empty range. If the cache reads its range again, a
/// call has the differences: first a delete for each key that is gone, and then a put for each new or changed key.
/// </para>
/// <para>
/// The cache waits for each call before it continues, so the handler must not await
/// <see cref="RangeCache.WaitForAsync"/> or the disposal of its cache. An exception stops the cache permanently.
/// </para>
/// </remarks>
public delegate Task RangeChangeHandler(
    RangeView view, IReadOnlyList<Event> changes, CancellationToken cancellationToken);
