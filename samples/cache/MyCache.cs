using Grpc.Core;
using Vigil.Client;

namespace Vigil.Samples.Cache;

public sealed class MyCache
{
    public Dictionary<string, string> Contents { get; } = [];

    public async Task RunAsync(VigilClient client, TimeProvider clock)
    {
        while (true)
        {
            try
            {
                await ListAndWatchAsync(client, KeySelector.Prefix("c/"));
            }
            catch (Exception error) when (error is RpcException or WatchCompactedException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), clock);
            }
        }
    }

    private async Task ListAndWatchAsync(VigilClient client, KeySelector keys)
    {
        var list = await client.GetAsync(keys, CancellationToken.None);
        foreach (var kv in list.Kvs)
        {
            Contents[kv.Key.ToStringUtf8()] = kv.Value.ToStringUtf8();
        }

        var watch = ClientWatchOptions.For(keys) with { StartRevision = list.Header.Revision + 1 };
        await foreach (var response in client.WatchAsync(watch, CancellationToken.None))
        {
            foreach (var change in response.Events)
            {
                if (change.Kv.Value.IsEmpty)
                {
                    Contents.Remove(change.Kv.Key.ToStringUtf8());
                }
                else
                {
                    Contents[change.Kv.Key.ToStringUtf8()] = change.Kv.Value.ToStringUtf8();
                }
            }
        }
    }
}
