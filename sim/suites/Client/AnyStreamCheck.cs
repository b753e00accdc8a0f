using System.Reflection;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Suites;

/// <summary>
/// Calls any method of the client whose response is a stream that can't be resumed, and breaks the connection after any
/// number of parts. The user must get those and then <c>Unavailable</c>, and the next call must go to another server.
/// </summary>
internal sealed class AnyStreamCheck(SimProcess process, VigilClientOptions options, Action<string> fail)
{
    private static readonly MethodInfo[] Methods =
    [
        .. typeof(VigilClient).GetMethods()
            .Where(static method => method.ReturnType.IsAssignableTo(typeof(IAsyncEnumerable<IMessage>))
                && method.ReturnType.GenericTypeArguments is [var part]
                && part != typeof(WatchResponse) && part != typeof(LeaseKeepAliveResponse))
            .OrderBy(static method => $"{method}", StringComparer.Ordinal),
    ];

    /// <summary>Checks one method.</summary>
    public async Task RunAsync()
    {
        var (method, parts) = (Methods[Below("stream method", Methods.Length)], Below("parts", 3));
        var nowhere = new SimNetwork(process.Scheduler, new LinkOptions()).Connect(process, "nowhere");
        Server[] servers = [new(parts), new(parts)];
        await using var client =
            new VigilClient([.. servers.Select(nowhere.Intercept)], options, process.Clock, process, process);
        object?[] arguments = [.. method.GetParameters().Select(one => Activator.CreateInstance(one.ParameterType))];
        foreach (var _ in servers)
        {
            var (received, end) = (0, (object)"no error");
            try
            {
                await foreach (var part in method.Invoke(client, arguments) as IAsyncEnumerable<IMessage>
                    ?? AsyncEnumerable.Empty<IMessage>())
                {
                    received++;
                }
            }
            catch (RpcException failure)
            {
                end = failure.StatusCode;
            }

            if (received != parts || end is not StatusCode.Unavailable)
            {
                fail($"{method.Name} lost its connection after {parts} parts, and returned {received} and {end}");
            }
        }

        if (servers.Any(static server => server.Calls != 1))
        {
            fail($"{method.Name} was called twice, and its servers got {servers[0].Calls} and {servers[1].Calls}");
        }
    }

    private int Below(string site, int bound) => process.Scheduler.Choices.Next(ChoiceKind.Workload, site, bound);

    /// <summary>Sends some empty parts, and then stops answering pings.</summary>
    private sealed class Server(int parts) : Interceptor
    {
        public int Calls { get; private set; }

        public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation)
        {
            Calls++;
            var lost = new Status(StatusCode.Internal, "no answer to a ping", new HttpRequestException());
            return new(
                new Parts<TResponse>(parts, lost), Task.FromResult(Metadata.Empty), () => lost, () => [], () => { });
        }
    }

    private sealed class Parts<T>(int left, Status end) : IAsyncStreamReader<T>
    {
        public T Current { get; } = Activator.CreateInstance<T>();

        public Task<bool> MoveNext(CancellationToken cancellationToken) =>
            left-- > 0 ? Task.FromResult(true) : Task.FromException<bool>(new RpcException(end));
    }
}
