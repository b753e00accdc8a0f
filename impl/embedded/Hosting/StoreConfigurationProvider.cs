using Microsoft.Extensions.Configuration;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded.Hosting;

/// <summary>Provides the keys with a prefix as configuration, and follows their changes with a watch.</summary>
internal sealed class StoreConfigurationProvider(VigilStore store, Bytes prefix) : ConfigurationProvider, IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>Guards <see cref="_following"/> and the writes of the data.</summary>
    private readonly object _gate = new();
    private CancellationTokenSource? _following;

    /// <summary>Reads the keys, and replaces the previous watch, which may be behind that read.</summary>
    public override void Load()
    {
        lock (_gate)
        {
            Data = ToSettings(store.ScanAsync(KeyRange.Prefix(prefix)).ToBlockingEnumerable());
            Dispose();
            _following = new CancellationTokenSource();
            var ending = _following.Token;
            using (CallerContext.Leave())
            {
                _ = FollowAsync(ending);
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _following?.Cancel();
        }
    }

    public override string ToString() => $"{nameof(VigilStore)} for '{prefix}'";

    private async Task FollowAsync(CancellationToken ending)
    {
        // Listeners must not run inside Load.
        await Task.Yield();
        while (!ending.IsCancellationRequested && !store.Backend.Closed.IsCancellationRequested)
        {
            try
            {
                await WatchAsync(ending);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                // The configuration or the store was disposed.
                return;
            }
            catch (Exception e)
            {
                store.Logger.SettingsNotWatched(e, prefix.ToEscapedString());
                await Task.WhenAny(LongTimers.DelayAsync(RetryPause, store.Backend.Time, ending));
            }
        }
    }

    private async Task WatchAsync(CancellationToken ending)
    {
        var options = StoreWatchOptions.For(KeyRange.Prefix(prefix)) with { SnapshotFirst = true, Resync = true };
        var pairs = new SortedDictionary<Bytes, KeyValue>();
        await foreach (var response in store.WatchAsync(options, ending))
        {
            if (response.Snapshot is { } snapshot)
            {
                pairs = new(snapshot.Kvs.ToDictionary(static pair => pair.Key));
            }

            foreach (var change in response.Events)
            {
                if (change.Type == EventType.Delete)
                {
                    pairs.Remove(change.Kv.Key);
                }
                else
                {
                    pairs[change.Kv.Key] = change.Kv;
                }
            }

            Publish(ToSettings(pairs.Values), ending);
        }
    }

    private void Publish(Dictionary<string, string?> settings, CancellationToken ending)
    {
        lock (_gate)
        {
            if (ending.IsCancellationRequested || (settings.Count == Data.Count && settings.All(Data.Contains)))
            {
                return;
            }

            Data = settings;
        }

        try
        {
            OnReload();
        }
        catch (AggregateException e)
        {
            // The watch continues, so that a bad value can be corrected while the service runs.
            store.Logger.SettingsRejected(e, prefix.ToEscapedString());
        }
    }

    /// <summary>Converts pairs in key order. Of several keys with the same name, the last one wins.</summary>
    private Dictionary<string, string?> ToSettings(IEnumerable<KeyValue> pairs)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var pair in pairs)
        {
            var name = Bytes.Copy(pair.Key.Span[prefix.Length..]).ToString();
            settings[name.TrimStart('/').Replace('/', ':')] = pair.Value.ToString();
        }

        return settings;
    }
}
