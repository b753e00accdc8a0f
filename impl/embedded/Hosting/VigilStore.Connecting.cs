using Vigil.Client.Hosting;
using Vigil.Embedded.Remote;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <content>The members that use the real network.</content>
public sealed partial class VigilStore
{
    /// <summary>Connects to a Vigil or etcd server. Disposing the store closes the connection.</summary>
    /// <param name="endpoints">
    /// The address of the server, such as <c>127.0.0.1:2379</c>, or the comma-separated addresses of a cluster.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the operation.</param>
    /// <exception cref="UriFormatException">An address is malformed.</exception>
    /// <exception cref="IOException">No server can be reached.</exception>
    public static Task<VigilStore> ConnectAsync(string endpoints, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(endpoints);
        using (CallerContext.Leave())
        {
            var client = VigilChannel.Connect(endpoints.Split(',', StringSplitOptions.TrimEntries));
            return ConnectAsync(new RemoteConnection(client, ownsClient: true), cancellationToken);
        }
    }
}
