using System.Diagnostics.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Vigil.Core;

namespace Vigil.Embedded.Hosting;

/// <summary>Provides methods that add a store to a host's services, configuration and health checks.</summary>
public static class VigilStoreServices
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="AddVigilStore(IServiceCollection, string, VigilStoreOptions?)"/>
    public static IServiceCollection AddVigilStore(this IServiceCollection services, string directory) =>
        services.AddVigilStore(directory, options: null);

    /// <summary>Adds a singleton <see cref="VigilStore"/> that keeps its data in a directory.</summary>
    /// <param name="services">The service collection of the host.</param>
    /// <param name="directory">The data directory, which is created if necessary.</param>
    /// <param name="options">The settings, or <see langword="null"/> to use the defaults.</param>
    /// <returns>The same service collection, so that calls can be chained.</returns>
    /// <remarks>
    /// For the lifetime of the store, see
    /// <see cref="AddVigilStore(IServiceCollection, Func{IServiceProvider, Task{VigilStore}})"/>.
    /// </remarks>
    public static IServiceCollection AddVigilStore(
        this IServiceCollection services, string directory, VigilStoreOptions? options)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(directory);
        return services.AddVigilStore(_ => VigilStore.OpenAsync(directory, options));
    }

    /// <summary>Adds a singleton <see cref="VigilStore"/> that a function opens or connects.</summary>
    /// <param name="services">The service collection of the host.</param>
    /// <param name="open">Returns the store, as in <c>_ => VigilStore.ConnectAsync("127.0.0.1:2379")</c>.</param>
    /// <returns>The same service collection, so that calls can be chained.</returns>
    /// <remarks>
    /// The store opens when the host starts, or when it is first resolved. If it can't be opened, the host fails to
    /// start. The store uses the host's logging and metrics, and is disposed with the host. It replaces a store that
    /// was added earlier, with a warning in the log.
    /// </remarks>
    public static IServiceCollection AddVigilStore(
        this IServiceCollection services, Func<IServiceProvider, Task<VigilStore>> open)
    {
        ArgumentNullException.ThrowIfNull(open);

        // A container resolves synchronously. On the thread pool, the function can't need the thread that waits.
        return services.AddStarter()
            .AddSingleton(provider => Attach(Task.Run(() => open(provider)).GetAwaiter().GetResult(), provider));
    }

    /// <summary>Adds an open store as the singleton <see cref="VigilStore"/>.</summary>
    /// <param name="services">The service collection of the host.</param>
    /// <param name="store">The store. The host does not dispose it.</param>
    /// <returns>The same service collection, so that calls can be chained.</returns>
    /// <remarks>When the host starts, the store begins to use the host's logging and metrics.</remarks>
    public static IServiceCollection AddVigilStore(this IServiceCollection services, VigilStore store) =>
        services.AddStarter().AddSingleton(store);

    /// <summary>Adds the keys with a prefix as configuration, which reloads whenever they change.</summary>
    /// <param name="builder">The configuration builder of the host.</param>
    /// <param name="store">The store. The configuration does not dispose it.</param>
    /// <param name="prefix">The prefix of the keys, which is not part of the settings' names. It can be empty.</param>
    /// <returns>The same builder, so that calls can be chained.</returns>
    /// <remarks>
    /// A slash or a colon in a key separates sections. The changes of one revision appear together. Building the
    /// configuration reads the keys, and throws if it can't. During a later outage, the last values stay in effect.
    /// A key or a value that isn't UTF-8 is skipped and logged. A byte order mark is removed from a value.
    /// </remarks>
    public static IConfigurationBuilder AddVigilStore(
        this IConfigurationBuilder builder, VigilStore store, string prefix)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(prefix);
        return builder.Add(new StoreSource(store, Bytes.Utf8(prefix)));
    }

    /// <summary>Adds a check that the registered <see cref="VigilStore"/> can serve requests.</summary>
    /// <param name="builder">The builder that <c>AddHealthChecks</c> returns.</param>
    /// <param name="name">The name of the check.</param>
    /// <param name="failureStatus">The status of a failed check, or <see langword="null"/> for unhealthy.</param>
    /// <param name="tags">The tags by which endpoints select the check, or <see langword="null"/> for none.</param>
    /// <param name="timeout">The time after which the check fails, or <see langword="null"/> for 5 seconds.</param>
    /// <returns>The same builder, so that calls can be chained.</returns>
    /// <remarks>
    /// The check fails if an embedded store has stopped or waits for its disk, or if no server with a leader responds.
    /// It also fails during a <c>CORRUPT</c> alarm. A full store is degraded, because it serves reads and deletes.
    /// </remarks>
    public static IHealthChecksBuilder AddVigilStore(
        this IHealthChecksBuilder builder,
        string name = "vigil",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null,
        TimeSpan? timeout = null) =>
        builder.AddCheck<StoreHealthCheck>(name, failureStatus, tags, timeout ?? HealthTimeout);

    /// <summary>Prepares for the registration of a store, which must follow.</summary>
    private static IServiceCollection AddStarter(this IServiceCollection services)
    {
        if (services.Any(static service => service.ServiceType == typeof(VigilStore) && !service.IsKeyedService))
        {
            services.AddSingleton(new Replacement());
        }

        return services.AddHostedService<StoreStarter>();
    }

    private static VigilStore Attach(VigilStore store, IServiceProvider provider)
    {
        store.EnableTelemetry(
            provider.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance, provider.GetService<IMeterFactory>());
        return store;
    }

    /// <summary>Marks services in which one store has replaced another.</summary>
    private sealed class Replacement;

    private sealed class StoreStarter(VigilStore store, IServiceProvider provider) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            Attach(store, provider);
            if (provider.GetService<Replacement>() is not null)
            {
                store.Log(static logger => logger.StoreReplaced());
            }

            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <remarks>The health check service reports an exception with the registered status and the message.</remarks>
    private sealed class StoreHealthCheck(VigilStore store) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken)
        {
            try
            {
                await store.Backend.ProbeAsync(cancellationToken);
                return HealthCheckResult.Healthy($"The store is at revision {store.CurrentRevision}.");
            }
            catch (StoreException e) when (e.Error == StoreError.NoSpace)
            {
                // The service must keep running, because it may be the one that deletes keys.
                return HealthCheckResult.Degraded(e.Message, e);
            }
        }
    }

    private sealed class StoreSource(VigilStore store, Bytes prefix) : IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) =>
            new StoreConfigurationProvider(store, prefix);
    }
}
