using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>
/// One gRPC watch stream: passes the client's requests to the store's watch stream, and its events to the client.
/// </summary>
/// <remarks>
/// Runs a loop for each direction, and a third one if a watch requests progress notifications. They end together:
/// when the client cancels, the server stops, or one of them fails. A slow client only delays its own sending loop,
/// while the store's bounded buffers fill up.
/// </remarks>
internal sealed class WatchSession(
    WatchStream stream,
    ProgressTicks ticks,
    ReadGuard guard,
    LocalMember member,
    ServerCallContext context,
    CancellationTokenSource ending)
{
    /// <summary>The loop for progress notifications; null while no watch requests them.</summary>
    private Task? _ticking;

    /// <summary>Whether the client sent too many requests without reading the responses.</summary>
    public bool IsOverrun { get; private set; }

    /// <summary>
    /// The error with which the stream ends because the client's permissions can't be checked now; the client should
    /// retry. Null if there is none.
    /// </summary>
    public RpcException? Failure { get; private set; }

    /// <summary>Runs the session until all loops have ended.</summary>
    public async Task RunAsync(IAsyncStreamReader<WatchRequest> requests, WatchSender sender)
    {
        Task[] loops =
        [
            EndingTogetherAsync(SendAsync(sender)),
            EndingTogetherAsync(ReceiveAsync(requests)),
        ];
        try
        {
            await Task.WhenAll(loops);
        }
        finally
        {
            if (_ticking is not null)
            {
                ending.Cancel();
                await _ticking;
            }
        }
    }

    /// <summary>Awaits a loop, and ends the others if it fails.</summary>
    private async Task EndingTogetherAsync(Task loop)
    {
        var hasFailed = true;
        try
        {
            await loop;
            hasFailed = false;
        }
        finally
        {
            if (hasFailed)
            {
                ending.Cancel();
            }
        }
    }

    /// <summary>Also returns when the client half-closes the stream: it may still read.</summary>
    private async Task ReceiveAsync(IAsyncStreamReader<WatchRequest> requests)
    {
        try
        {
            while (await requests.MoveNext(ending.Token))
            {
                await ServeAsync(requests.Current);
                if (stream.IsOverrun(member.Limits.UnreadAnswersMax))
                {
                    IsOverrun = true;
                    ending.Cancel();
                }
            }
        }
        catch (Exception e) when (StreamErrors.IsEnd(e, ending.Token))
        {
            // The connection broke, or the stream was ended on purpose.
            ending.Cancel();
        }
    }

    private async ValueTask ServeAsync(WatchRequest request)
    {
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                await CreateAsync(request.CreateRequest);
                break;
            case WatchRequest.RequestUnionOneofCase.CancelRequest:
                stream.Cancel(request.CancelRequest.WatchId);

                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                stream.RequestProgress();
                break;
            case WatchRequest.RequestUnionOneofCase.None:
                // A request from a newer version, which etcd ignores as well.
                break;
            default:
                throw Invariant.Unreachable("The watch request is of an unknown kind.");
        }
    }

    private async ValueTask CreateAsync(WatchCreateRequest request)
    {
        if (await TryCreateAsync(request.ToStore()) is { } refusal)
        {
            // etcd sends its error in the format of Go's gRPC package.
            stream.Refuse($"rpc error: code = {refusal.Code} desc = {refusal.Message}");
            return;
        }

        if (request.ProgressNotify)
        {
            _ticking ??= EndingTogetherAsync(ticks.RunAsync(ending.Token));
        }
    }

    /// <summary>Creates a watch if the caller may read its range.</summary>
    /// <remarks>
    /// Confirms a read first, so that the check is not based on outdated users and roles.
    /// </remarks>
    /// <returns>The reason for a refusal; null if the caller has the permission.</returns>
    private async ValueTask<EtcdError?> TryCreateAsync(WatchOptions options)
    {
        try
        {
            AuthInfo? who = null;
            if (member.Auth.State.IsEnabled || member.Auth.IsBehind)
            {
                await member.Cluster.ConfirmReadAsync(ending.Token);
                who = await member.Authenticator.FindAsync(context);
            }

            return guard.Admit(who, options.Range, () => stream.Create(options));
        }
        catch (RpcException e) when (EtcdErrors.InvalidAuthToken.Is(e))
        {
            return EtcdErrors.InvalidAuthToken;
        }
        catch (RpcException e)
        {
            // The check failed, such as without a leader. That is not a refusal of the watch: the client should
            // retry.
            Failure = e;
            ending.Cancel();
            throw new OperationCanceledException(ending.Token);
        }
    }

    private async Task SendAsync(WatchSender sender)
    {
        try
        {
            await sender.RunAsync(ending.Token);
        }
        catch (Exception e) when (StreamErrors.IsEnd(e, ending.Token))
        {
            ending.Cancel();
        }
    }
}
