using System.Text;
using System.Text.Unicode;
using Microsoft.Extensions.Configuration;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded.Hosting;

/// <summary>Provides the keys with a prefix as configuration, and follows their changes with a watch.</summary>
internal sealed class StoreConfigurationProvider(VigilStore store, Bytes prefix) : ConfigurationProvider, IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>Guards the fields below and the writes of the data.</summary>
    private readonly object _gate = new();
    private CancellationTokenSource? _following;

    /// <summary>The keys that are not text, with the revisions for which they were logged.</summary>
    private HashSet<(Bytes Key, long Revision)> _skipped = [];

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
                store.Log(logger => logger.SettingsNotWatched(e, prefix.ToEscapedString()));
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

            Publish(pairs.Values, ending);
        }
    }

    private void Publish(IEnumerable<KeyValue> pairs, CancellationToken ending)
    {
        lock (_gate)
        {
            var settings = ToSettings(pairs);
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
            store.Log(logger => logger.SettingsRejected(e, prefix.ToEscapedString()));
        }
    }

    /// <summary>Converts pairs in key order. Of several keys with the same name, the last one wins.</summary>
    private Dictionary<string, string?> ToSettings(IEnumerable<KeyValue> pairs)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        var skipped = new HashSet<(Bytes, long)>();
        foreach (var pair in pairs)
        {
            var name = pair.Key.Span[prefix.Length..];
            if (Utf8.IsValid(name) && Utf8.IsValid(pair.Value.Span))
            {
                // A value that was stored from a file can begin with a byte order mark.
                settings[Encoding.UTF8.GetString(name).TrimStart('/').Replace('/', ':')] =
                    Encoding.UTF8.GetString(pair.Value.Span).TrimStart('\uFEFF');
            }
            else if (skipped.Add((pair.Key, pair.ModRevision)) && !_skipped.Contains((pair.Key, pair.ModRevision)))
            {
                store.Log(logger => logger.SettingSkipped(pair.Key.ToEscapedString()));
            }
        }

        _skipped = skipped;
        return settings;
    }
}
