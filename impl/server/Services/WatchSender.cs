using Grpc.Core;
using Vigil.Core;
using Vigil.Server.Mapping;
using Vigil.Server.Memory;

namespace Vigil.Server;

/// <summary>Sends the responses of a watch stream to its client. Not thread-safe.</summary>
/// <param name="stream">The store's stream, which reserves from <paramref name="memory"/>.</param>
/// <param name="memory">The memory of the responses that are being sent.</param>
/// <param name="member">The member, for headers and limits.</param>
/// <param name="responses">The client's stream.</param>
/// <param name="observer">Measures the writes; null for no measurement.</param>
internal sealed class WatchSender(
    WatchStream stream,
    ResponseMemory memory,
    LocalMember member,
    IServerStreamWriter<Api.WatchResponse> responses,
    IWatchObserver? observer)
{
    /// <summary>The size from which on responses are flushed, even if more are ready.</summary>
    private const int FlushBytes = 64 << 10;

    /// <summary>About the size of a response without its events.</summary>
    private const int ResponseBytes = 40;

    /// <summary>Sends responses until the store's stream is closed.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        while (await stream.WaitToReadAsync(ending))
        {
            var hasSent = await SendReadyAsync(ending);
            if (!hasSent && memory.IsBusy)
            {
                await WaitForMemoryAsync(ending);
            }
            else
            {
                stream.ReturnBorrowed();
                memory.Release();
            }
        }
    }

    /// <summary>Sends the responses that are ready, with one flush.</summary>
    /// <returns>Whether there were any.</returns>
    private async ValueTask<bool> SendReadyAsync(CancellationToken ending)
    {
        var (begin, events, bytes) = (observer?.Begin() ?? 0, 0, 0L);
        var next = Read(ref events, ref bytes);
        while (next is var (response, isCut))
        {
            // gRPC can only flush with a message, so the next message is read first to know which is the last.
            next = bytes < FlushBytes ? Read(ref events, ref bytes) : null;
            responses.WriteOptions = next is null ? null : StreamWrites.Unflushed;
            await (isCut ? SendInPartsAsync(response, ending) : responses.SendAsync(response, ending));
        }

        if (bytes > 0)
        {
            observer?.Sent(begin, events);
        }

        return bytes > 0;
    }

    private async Task WaitForMemoryAsync(CancellationToken ending)
    {
        var bytes = memory.RequestedBytes;
        try
        {
            await memory.WaitAsync(ending);
        }
        catch (InsufficientMemoryException)
        {
            // The next read cancels the watch that can't fit. The other watches continue.
            stream.RevisionBytesMax = bytes - 1;
        }
    }

    /// <summary>Takes the next response, if there is one, and adds its events and its approximate size.</summary>
    private (Api.WatchResponse Response, bool IsCut)? Read(ref int events, ref long bytes)
    {
        if (!stream.TryBorrow(out var response))
        {
            return null;
        }

        if (response.Kind == WatchResponseKind.Canceled)
        {
            stream.RevisionBytesMax = long.MaxValue;
        }

        (events, bytes) = (events + response.Events.Length, bytes + ResponseBytes + response.EventBytes);
        return (response.ToWire(member), response.Watch is { Fragment: true });
    }

    private async Task SendInPartsAsync(Api.WatchResponse whole, CancellationToken ending)
    {
        foreach (var part in Fragmenter.Cut(whole, member.Limits.FragmentBytes))
        {
            await responses.SendAsync(part, ending);
        }
    }
}
