using Vigil.Client.Caching;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <summary>The watch of a cache on a store in this process. The cache shares the bytes of the responses.</summary>
internal sealed class LocalRangeFeed(StoreWatch watch, TimeProvider time, CancellationToken ending) : IRangeFeed
{
    public IAsyncEnumerable<Api.WatchResponse> Responses => watch.ReadResponsesAsync(ending).Select(ToWire);

    public Task RequestProgressAsync()
    {
        watch.RequestProgress();
        return Task.CompletedTask;
    }

    /// <remarks>The first request is enough, unless the caller waits for a revision in the future.</remarks>
    public Task PauseAsync(int requests, CancellationToken cancellationToken) =>
        LongTimers.DelayAsync(TimeSpan.FromMilliseconds(Math.Min(10L * requests, 1000)), time, cancellationToken);

    private static Api.WatchResponse ToWire(StoreWatchResponse response) => new()
    {
        Header = new() { Revision = response.Position.NextRevision - 1 },
        Snapshot = response.Snapshot is { } snapshot ? new() { Kvs = { snapshot.Kvs.Select(ToWire) } } : null,
        Events = { response.Events.Select(ToWire) },
    };

    private static Api.Event ToWire(Event change) =>
        new() { Type = (Api.Event.Types.EventType)change.Type, Kv = ToWire(change.Kv) };

    private static Api.KeyValue ToWire(KeyValue pair) => new()
    {
        Key = pair.Key.ToWire(),
        Value = pair.Value.ToWire(),
        CreateRevision = pair.CreateRevision,
        ModRevision = pair.ModRevision,
        Version = pair.Version,
        Lease = pair.Lease,
    };
}
