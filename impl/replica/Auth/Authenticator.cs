using Grpc.Core;
using Vigil.Api;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>
/// Identifies a caller by the token in the call's metadata or by its client certificate. Thread-safe.
/// </summary>
/// <remarks>Source: etcd <c>AuthInfoFromCtx</c>.</remarks>
/// <param name="store">The users and roles.</param>
/// <param name="cluster">Confirms that this member has caught up.</param>
/// <param name="tokens">Verifies tokens.</param>
/// <param name="commonNameOf">
/// Returns the common name of a caller's verified certificate; null if certificates do not identify users.
/// </param>
internal sealed class Authenticator(
    AuthStore store, ICluster cluster, ITokenProvider tokens, Func<ServerCallContext, string?>? commonNameOf)
{
    private const string Bearer = "Bearer ";

    /// <summary>
    /// The error with which streams end when authentication is enabled. Clients retry after this code.
    /// </summary>
    public static RpcException AuthenticationRequired() => new(new Status(
        StatusCode.Unavailable, "vigil: authentication is now enabled: retry with credentials"));

    /// <summary>Identifies the caller; null if it is unauthenticated or authentication is disabled.</summary>
    /// <exception cref="RpcException"><see cref="EtcdErrors.InvalidAuthToken"/>.</exception>
    public ValueTask<AuthInfo?> FindAsync(ServerCallContext context) =>
        store.State.IsEnabled || store.IsBehind ? SearchAsync(context) : ValueTask.FromResult<AuthInfo?>(null);

    private async ValueTask<AuthInfo?> SearchAsync(ServerCallContext context)
    {
        if (store.IsBehind)
        {
            await cluster.ConfirmReadAsync(context.CancellationToken);
            store.CatchUp();
            if (!store.State.IsEnabled)
            {
                return null;
            }
        }

        // Clients of the JSON gateway use the second header.
        if ((Read(context, "token") ?? Read(context, "authorization")) is { } token)
        {
            token = token.StartsWith(Bearer, StringComparison.Ordinal) ? token[Bearer.Length..] : token;
            return await tokens.FindAsync(token, context.CancellationToken)
                ?? throw EtcdErrors.InvalidAuthToken.ToException();
        }

        return commonNameOf?.Invoke(context) is { } name ? AuthInfo.OfCertificate(name) : null;
    }

    private static string? Read(ServerCallContext context, string key) =>
        context.RequestHeaders.FirstOrDefault(entry => entry.Key == key && !entry.IsBinary)?.Value;
}
