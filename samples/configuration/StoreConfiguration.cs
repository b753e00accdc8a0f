using Vigil.Core;
using Vigil.Embedded;

/// <summary>Provides the keys with a prefix as configuration, and reloads when they change.</summary>
internal sealed partial class StoreConfiguration(VigilStore store, string prefix)
    : ConfigurationProvider, IConfigurationSource
{
    private long _loadedRevision;

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public async Task ReloadAsync()
    {
        var settings = await store.GetAsync(KeyRange.Prefix(prefix));
        var data = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var setting in settings.Kvs)
        {
            data[setting.Key.ToStringUtf8()[prefix.Length..]] = setting.Value.ToStringUtf8();
        }

        (Data, _loadedRevision) = (data, settings.Revision);
    }

    public async Task FollowAsync(ILogger logger, CancellationToken cancellationToken)
    {
        var options = StoreWatchOptions.For(KeyRange.Prefix(prefix)) with
        {
            StartRevision = _loadedRevision + 1,
            Resync = true,
        };
        await foreach (var _ in store.WatchAsync(options, cancellationToken))
        {
            await ReloadAsync();
            try
            {
                OnReload();
            }
            catch (AggregateException e)
            {
                // A listener has failed, for example because it can't convert a setting to a number.
                LogRejected(logger, e);
            }
        }
    }

    [LoggerMessage(LogLevel.Error, "The new settings could not be applied. Store valid values.")]
    private static partial void LogRejected(ILogger logger, Exception exception);
}

/// <summary>Runs the watch for as long as the host runs. A failure of the store stops the host.</summary>
internal sealed class ConfigurationReloader(StoreConfiguration configuration, ILogger<StoreConfiguration> logger)
    : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        configuration.FollowAsync(logger, stoppingToken);
}
