using Microsoft.Extensions.Configuration;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded.Hosting;

/// <summary>Provides the keys with a prefix as configuration, and follows their changes with a watch.</summary>
internal sealed class StoreConfigurationProvider(VigilStore store, Bytes prefix) : ConfigurationProvider, IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>Guards the field below and the writes of the data.</summary>
    private readonly object _gate = new();
    private CancellationTokenSource? _following;

    /// <summary>Reads the keys, and replaces the previous watch, which may be behind that read.</summary>
    public override void Load()
    {
        lock (_gate)
        {
            var settings = new StoreSettings(
                prefix, key => store.Log(logger => logger.SettingSkipped(key.ToEscapedString())));
            settings.Reset(store.ScanAsync(KeyRange.Prefix(prefix)).ToBlockingEnumerable());
            Data = settings.Copy();
            Dispose();
            _following = new CancellationTokenSource();
            var ending = _following.Token;
            using (CallerContext.Leave())
            {
                _ = FollowAsync(settings, ending);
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

    private async Task FollowAsync(StoreSettings settings, CancellationToken ending)
    {
        // Listeners must not run inside Load.
        await Task.Yield();
        while (!ending.IsCancellationRequested && !store.Backend.Closed.IsCancellationRequested)
        {
            try
            {
                await WatchAsync(settings, ending);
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

    private async Task WatchAsync(StoreSettings settings, CancellationToken ending)
    {
        var options = StoreWatchOptions.For(KeyRange.Prefix(prefix)) with { SnapshotFirst = true, Resync = true };
        await foreach (var response in store.WatchAsync(options, ending))
        {
            if (response.Snapshot is { } snapshot)
            {
                settings.Reset(snapshot.Kvs);
            }

            var hasChanged = false;
            foreach (var change in response.Events)
            {
                hasChanged |= settings.Apply(change);
            }

            if (hasChanged || response.Snapshot is not null)
            {
                Publish(settings.Copy(), hasChanged, ending);
            }
        }
    }

    private void Publish(Dictionary<string, string?> settings, bool hasChanged, CancellationToken ending)
    {
        lock (_gate)
        {
            var isSame = !hasChanged && settings.Count == Data.Count && settings.All(Data.Contains);
            if (ending.IsCancellationRequested || isSame)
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
}
