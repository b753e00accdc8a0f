using Grpc.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Sends raw requests to a member's peer port from a process that is not a member.</summary>
internal sealed class HostileWire(SimCluster cluster, SimNetwork network, SimProcess process)
{
    public const string Peer = "/vigil.peerpb.Peer/";
    public const string ProvenPeer = "/vigil.peerpb.ProvenPeer/";

    /// <summary>The method that requests a member's number, which is the first step of a proof.</summary>
    public const string Challenge = ProvenPeer + nameof(Challenge);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    /// <summary>Whether a method has a stream of requests.</summary>
    public static bool IsStream(string method) =>
        method.EndsWith("/Send", StringComparison.Ordinal) || method.EndsWith("/Install", StringComparison.Ordinal);

    /// <summary>Makes a call. If members share a secret, a successful response breaks a law.</summary>
    /// <remarks>
    /// The exception is a member's own request that was lost: delivering it once is what a slow network would do.
    /// </remarks>
    /// <param name="member">The name of the member's process.</param>
    /// <param name="method">The full name of the method.</param>
    /// <param name="requests">The requests: exactly one unless the method has a stream of them.</param>
    /// <param name="stop">Cancels the call, which also has a timeout.</param>
    /// <param name="isRecorded">Whether the requests are an unchanged recording of a member's own.</param>
    /// <returns>The status of the call; a missing response is reported as unavailable.</returns>
    public async Task<Status> SendAsync(
        string member,
        string method,
        IReadOnlyList<byte[]> requests,
        CancellationToken stop,
        bool isRecorded = false)
    {
        using var timeout = new CancellationTokenSource(Timeout, process.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            await CallAsync(network.Connect(process, member), method, requests, either.Token);
        }
        catch (RpcException e)
        {
            return e.Status;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or InvalidOperationException)
        {
            return new Status(StatusCode.Unavailable, "nobody is there");
        }

        // Replaying a recorded request for a member's number is allowed, because the number is useless without the
        // secret.
        if (cluster.HasSecret
            && !(isRecorded && (method == Challenge || network.Tap?.TimesRead(requests[0], member) == 1)))
        {
            cluster.ReportUnprovenCall(
                $"{member} served {method} to a caller without the members' secret.");
        }

        return Status.DefaultSuccess;
    }

    private static async Task CallAsync(
        CallInvoker invoker, string method, IReadOnlyList<byte[]> requests, CancellationToken stop)
    {
        var names = method.Split('/');
        var options = new CallOptions(cancellationToken: stop);
        if (!IsStream(method))
        {
            using var one = invoker.AsyncUnaryCall(Named(MethodType.Unary), null, options, requests[0]);
            await one.ResponseAsync;
            return;
        }

        using var stream = invoker.AsyncClientStreamingCall(Named(MethodType.ClientStreaming), null, options);
        foreach (var request in requests)
        {
            await stream.RequestStream.WriteAsync(request, stop);
        }

        await stream.RequestStream.CompleteAsync();
        await stream.ResponseAsync;

        Method<byte[], byte[]> Named(MethodType type) => new(type, names[1], names[2], Bytes, Bytes);
    }
}
