using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Uses a watch stream directly in every way that the protocol permits, and reads each response in order.
/// </summary>
/// <remarks>
/// Source: etcd <c>server/etcdserver/api/v3rpc/watch.go</c>, and <c>server/storage/mvcc/watcher.go</c>.
/// </remarks>
internal sealed class WatchProbe(CallInvoker server, ExpectedCalls calls, TimeProvider clock)
{
    private const long Chosen = 7;

    /// <summary>Longer than a healthy server takes to respond.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static readonly ByteString Key = ByteString.CopyFromUtf8("probe");

    /// <summary>Creates valid and invalid watches, and cancels them.</summary>
    public async Task RunAsync()
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var stream = new Watch.WatchClient(server).Watch(cancellationToken: timeout.Token);
        try
        {
            await AskAsync(stream, Create(0), IsCreated);
            await AskAsync(stream, Create(Chosen), static answer => IsCreated(answer) && answer.WatchId == Chosen);
            await AskAsync(
                stream,
                Create(Chosen),
                static answer => IsRefused(answer, "mvcc: duplicate watch ID provided on the WatchStream"));
            foreach (var end in new[] { ByteString.CopyFromUtf8("a"), Key })
            {
                var empty = Create(0);
                empty.CreateRequest.RangeEnd = end;
                await AskAsync(stream, empty, static answer => IsRefused(answer, "mvcc: watcher range is empty"));
            }

            await AskAsync(
                stream,
                new WatchRequest { ProgressRequest = new WatchProgressRequest() },
                static answer => answer is { WatchId: -1, Created: false, Canceled: false, Events.Count: 0 });
            await AskAsync(
                stream,
                new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = Chosen } },
                static answer => answer is { WatchId: Chosen, Canceled: true, Created: false, CancelReason.Length: 0 });
        }
        catch (RpcException failure)
        {
            calls.Fail($"ended a watch stream with {failure.Status}");
        }
    }

    private static bool IsCreated(WatchResponse answer) =>
        answer is { Created: true, Canceled: false, CompactRevision: 0, CancelReason.Length: 0, Events.Count: 0 };

    private static bool IsRefused(WatchResponse answer, string reason) =>
        answer is { Created: true, Canceled: true, WatchId: -1 } && answer.CancelReason == reason;

    private static WatchRequest Create(long id) =>
        new() { CreateRequest = new WatchCreateRequest { Key = Key, WatchId = id } };

    private async Task AskAsync(
        AsyncDuplexStreamingCall<WatchRequest, WatchResponse> stream,
        WatchRequest request,
        Func<WatchResponse, bool> isRight)
    {
        await stream.RequestStream.WriteAsync(request);
        var answer = await stream.ResponseStream.MoveNext(default) ? stream.ResponseStream.Current : null;
        if (answer is not { Header: { Revision: > 0, MemberId: not 0 } } || !isRight(answer))
        {
            calls.Fail($"answered {request} with {answer}");
        }
    }
}
