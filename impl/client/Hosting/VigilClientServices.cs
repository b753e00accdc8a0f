using Microsoft.Extensions.DependencyInjection;

namespace Vigil.Client.Hosting;

/// <summary>Provides an extension method that registers a client for dependency injection.</summary>
public static class VigilClientServices
{
    /// <summary>Adds a singleton <see cref="VigilClient"/>, which is disposed with the host.</summary>
    /// <param name="services">The service collection of the host.</param>
    /// <param name="endpoints">
    /// The addresses of the servers, in the format described for
    /// <see cref="VigilChannel.Connect(IReadOnlyList{string})"/>.
    /// </param>
    /// <param name="options">
    /// The timeouts, retry settings and limits, or <see langword="null"/> for the defaults.
    /// </param>
    /// <param name="channelOptions">The connection options, or <see langword="null"/> for the defaults.</param>
    /// <returns>The same service collection, so that calls can be chained.</returns>
    public static IServiceCollection AddVigilClient(
        this IServiceCollection services,
        IReadOnlyList<string> endpoints,
        VigilClientOptions? options = null,
        VigilChannelOptions? channelOptions = null) =>
        services.AddSingleton(_ => VigilChannel.Connect(
            endpoints, options ?? new VigilClientOptions(), channelOptions ?? new VigilChannelOptions()));
}
