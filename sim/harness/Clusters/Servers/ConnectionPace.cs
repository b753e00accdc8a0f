using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api.Peers;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks how often a member connects to another one. It must back off when the connection fails, or a member that is
/// down would keep all others busy.
/// </summary>
/// <remarks>
/// With a peer secret, the link for messages and the link for contacts share a connection. Each link backs off
/// independently, and is identified by the name of its task.
/// </remarks>
internal sealed class ConnectionPace(SimProcess process, TimeSpan pause, Action<Law, string> fail) : Interceptor
{
    /// <summary>The start time of the latest stream of each link.</summary>
    private readonly Dictionary<string, long> _begunAt = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        if (context.Method.Name == nameof(Peer.PeerClient.Send))
        {
            var link = process.Scheduler.Current?.Name ?? process.Name;
            if (_begunAt.TryGetValue(link, out var before)
                && process.Clock.GetElapsedTime(before) <= pause - SimClock.Tick)
            {
                fail(
                    Law.BacksOff,
                    $"{process.Name} connected to another member again after "
                    + $"{process.Clock.GetElapsedTime(before).TotalMilliseconds} ms; the minimum is "
                    + $"{pause.TotalMilliseconds} ms.");
            }

            _begunAt[link] = process.Clock.GetTimestamp();
        }

        return continuation(context);
    }
}
