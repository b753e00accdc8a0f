using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>A copy of the keys below c/, by list and watch. Each option is a bug.</summary>
internal sealed class Mirror
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("c/");
    private static readonly ByteString End = ByteString.CopyFromUtf8("c0");

    /// <summary>The start revision of the next watch; null if the keys must be listed.</summary>
    private long? _next;

    public bool WatchesFromNow { get; init; }

    public bool RepeatsListRevision { get; init; }

    public bool SkipsCompaction { get; init; }

    public bool RetriesCompactedRevision { get; init; }

    public bool KeepsDeletedKeys { get; init; }

    public Dictionary<string, string> Contents { get; } = [];

    public List<Event> Events { get; } = [];

    /// <summary>The number of events that a list had already contained.</summary>
    public int Repetitions { get; private set; }

    private long ListedAt { get; set; }

    public async Task RunAsync(IClient client, TimeProvider clock)
    {
        while (true)
        {
            try
            {
                _next ??= await ListAsync(client);
                await WatchAsync(client, _next.Value);
            }
            catch (WatchCompactedException compacted)
            {
                _next = SkipsCompaction ? compacted.CompactRevision : RetriesCompactedRevision ? _next : null;
                await Task.Delay(TimeSpan.FromSeconds(1), clock);
            }
            catch (RpcException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), clock);
            }
        }
    }

    private async Task<long> ListAsync(IClient client)
    {
        var list = await client.RangeAsync(new() { Key = Key, RangeEnd = End });
        if (!KeepsDeletedKeys)
        {
            Contents.Clear();
        }

        foreach (var kv in list.Kvs)
        {
            Contents[kv.Key.ToStringUtf8()] = kv.Value.ToStringUtf8();
        }

        ListedAt = list.Header.Revision;
        return WatchesFromNow ? 0 : RepeatsListRevision ? ListedAt : ListedAt + 1;
    }

    private async Task WatchAsync(IClient client, long start)
    {
        await foreach (var response in client.WatchAsync(new() { Key = Key, RangeEnd = End, StartRevision = start }))
        {
            if (response.CompactRevision > 0)
            {
                throw new WatchCompactedException(response);
            }

            foreach (var change in response.Events)
            {
                Apply(change);
            }
        }
    }

    private void Apply(Event change)
    {
        Events.Add(change);
        Repetitions += change.Kv.ModRevision <= ListedAt ? 1 : 0;
        _next = change.Kv.ModRevision + 1;
        if (change.Type == Event.Types.EventType.Delete)
        {
            Contents.Remove(change.Kv.Key.ToStringUtf8());
        }
        else
        {
            Contents[change.Kv.Key.ToStringUtf8()] = change.Kv.Value.ToStringUtf8();
        }
    }
}
