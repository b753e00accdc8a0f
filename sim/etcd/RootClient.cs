using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Calls members from the test's process, and logs in as root if authentication is enabled.</summary>
internal sealed class RootClient(SimWorld world)
{
    public const string User = "root";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private static readonly EtcdError[] LoginErrors =
        [EtcdErrors.UserEmpty, EtcdErrors.InvalidAuthToken, EtcdErrors.AuthOldRevision];

    private readonly Dictionary<string, CallInvoker> _connections = new(StringComparer.Ordinal);
    private Metadata? _headers;
    private bool _needsLogin;

    /// <summary>The password that a client has given root; null if no client has added that user.</summary>
    public string? Password { get; set; }

    /// <summary>Makes one attempt, and returns whether the request is known to have taken effect.</summary>
    /// <exception cref="RpcException">Another attempt would be rejected too.</exception>
    public async Task<bool> TryCallAsync<T>(string member, Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> call)
    {
        if (!_connections.TryGetValue(member, out var connection))
        {
            connection = _connections[member] = world.Network.Connect(world.Test, member);
        }

        using var timeout = new CancellationTokenSource(CallTimeout, world.Clock);
        try
        {
            if (_needsLogin)
            {
                _needsLogin = false;
                _headers = null;
                var login = await new Auth.AuthClient(connection)
                    .AuthenticateAsync(new() { Name = User, Password = Password }, cancellationToken: timeout.Token);
                _headers = [new("token", login.Token)];
            }

            await call(connection, new CallOptions(_headers, cancellationToken: timeout.Token));
            return true;
        }
        catch (RpcException failure) when (Password is not null && LoginErrors.Any(error => error.Is(failure)))
        {
            _needsLogin = true;
            return false;
        }
        catch (RpcException failure) when (!IsPermanent(failure))
        {
            // A restore can make the revision of a compaction a future revision.
            return EtcdErrors.Compacted.Is(failure) || EtcdErrors.FutureRev.Is(failure)
                || EtcdErrors.LeaseNotFound.Is(failure);
        }
    }

    private static bool IsPermanent(RpcException failure) => EtcdErrors.NoSpace.Is(failure)
        || failure.StatusCode is StatusCode.InvalidArgument or StatusCode.PermissionDenied;
}
