using Vigil.Core;
using Vigil.Embedded;

/// <summary>Provides the keys with a prefix as configuration, and reloads when they change.</summary>
internal sealed class StoreConfiguration(VigilStore store, string prefix) : ConfigurationProvider, IConfigurationSource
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
        OnReload();
    }

    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        var options = StoreWatchOptions.For(KeyRange.Prefix(prefix)) with
        {
            StartRevision = _loadedRevision + 1,
            Resync = true,
        };
        await foreach (var _ in store.WatchAsync(options, cancellationToken))
        {
            await ReloadAsync();
        }
    }
}

/// <summary>Runs the watch for as long as the host runs. A failure of the store stops the host.</summary>
internal sealed class ConfigurationReloader(StoreConfiguration configuration) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => configuration.FollowAsync(stoppingToken);
}
