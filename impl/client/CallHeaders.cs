using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>
/// Provides the metadata of a client's calls, including the user's token, and logs in when one is needed.
/// Thread-safe.
/// </summary>
internal sealed class CallHeaders(VigilClientOptions options, TimeProvider time)
{
    /// <summary>The most tokens with which one call is tried. A server that rejects them all has a fault.</summary>
    public const int MaxLogins = 5;

    /// <summary>Guards <see cref="_login"/>.</summary>
    private readonly object _gate = new();

    /// <summary>
    /// The login that provides the current token, possibly still running; null when a new one is needed.
    /// </summary>
    private Task<Metadata?>? _login;

    /// <summary>Gets the metadata for a call to an endpoint; null for none.</summary>
    /// <exception cref="RpcException">The login failed.</exception>
    public ValueTask<Metadata?> GetAsync(Endpoint endpoint, CancellationToken cancellationToken) =>
        options.User is { } user
            ? new ValueTask<Metadata?>(Login(endpoint, user).WaitAsync(cancellationToken))
            : ValueTask.FromResult(options.Headers);

    /// <summary>
    /// Whether a call was rejected only because of its token. If so, nothing was applied, and the next call logs in
    /// again.
    /// </summary>
    public bool HasExpired(Exception failure) => failure is RpcException call && HasExpired(call.Status.Detail);

    /// <summary>Like the other overload, for the reason for which a watch was canceled.</summary>
    public bool HasExpired(string reason)
    {
        if (options.User is null || !IsAboutToken(reason))
        {
            return false;
        }

        lock (_gate)
        {
            _login = _login is { IsCompleted: false } ? _login : null;
            return true;
        }
    }

    /// <remarks>
    /// A call without a token is rejected with an empty user name: the login took place while authentication was
    /// disabled.
    /// </remarks>
    private static bool IsAboutToken(string reason) =>
        reason.EndsWith(EtcdErrors.InvalidAuthToken.Message, StringComparison.Ordinal)
        || reason.EndsWith(EtcdErrors.AuthOldRevision.Message, StringComparison.Ordinal)
        || reason.EndsWith(EtcdErrors.UserEmpty.Message, StringComparison.Ordinal);

    private Task<Metadata?> Login(Endpoint endpoint, string user)
    {
        lock (_gate)
        {
            return _login = _login is null or { IsFaulted: true } or { IsCanceled: true }
                ? LoginAsync(endpoint, user)
                : _login;
        }
    }

    private async Task<Metadata?> LoginAsync(Endpoint endpoint, string user)
    {
        // Outside the lock, and with its own time-out instead of the first caller's: other callers wait for it too.
        await Task.Yield();
        using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
        var request = new AuthenticateRequest { Name = user, Password = options.Password };
        try
        {
            using var call = endpoint.Auth.AuthenticateAsync(
                request, new CallOptions(options.Headers, cancellationToken: timeout.Token));
            var answer = await call.ResponseAsync;
            var headers = new Metadata { { "token", answer.Token } };
            foreach (var entry in options.Headers ?? [])
            {
                headers.Add(entry);
            }

            return headers;
        }
        catch (RpcException e) when (EtcdErrors.AuthNotEnabled.Is(e))
        {
            return options.Headers;
        }
        catch (Exception e) when (timeout.IsCancellationRequested)
        {
            throw new RpcException(new Status(
                StatusCode.Unavailable, $"The server did not respond to the login of {user}: {e.Message}", e));
        }
    }
}
