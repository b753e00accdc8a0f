using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Vigil.Server.Hosting.Http2;

/// <summary>A connection's claim to the member's limits, which is decided when it is first needed.</summary>
/// <remarks>A connection that only the host's own endpoints use never needs it. Thread-safe.</remarks>
/// <param name="admit">Returns what the connection holds until it ends, or null if it doesn't fit.</param>
internal sealed class ConnectionAdmission(Func<IDisposable?> admit) : IDisposable
{
    private readonly Lock _gate = new();
    private IDisposable? _held;
    private bool _isDecided;

    /// <summary>Rejects the calls of a connection that doesn't fit, and closes it after its other requests.</summary>
    public static RequestDelegate Guard(RequestDelegate serve) => http =>
    {
        if (http.Features.Get<ConnectionAdmission>()?.TryAdmit() != false)
        {
            return serve(http);
        }

        http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        GrpcStatus.Write(http, new Status(StatusCode.ResourceExhausted, "vigil: the server has too many connections"));
        return Task.CompletedTask;
    };

    /// <summary>Returns whether the connection may use the member. All calls have the same result.</summary>
    public bool TryAdmit()
    {
        lock (_gate)
        {
            (_held, _isDecided) = (_isDecided ? _held : admit(), true);
            return _held is not null;
        }
    }

    /// <summary>Releases what the connection holds.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _held?.Dispose();
            (_held, _isDecided) = (null, true);
        }
    }
}
