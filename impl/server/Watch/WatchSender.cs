using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Mapping;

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
    /// <summary>About the size of a response without its events.</summary>
    private const int ResponseBytes = 40;

    /// <summary>Sends responses until the store's stream is closed.</summary>
    public async Task RunAsync(CancellationToken ending)
    {
        // Without an output, every write flushes.
        var output = memory.Output;
        responses.WriteOptions = output is null ? null : StreamWrites.Unflushed;
        while (await stream.WaitToReadAsync(ending))
        {
            var begin = observer?.Begin() ?? 0;
            if (await WriteReadyAsync(output, ending) is { } events)
            {
                stream.ReturnBorrowed();
                var flush = output?.FlushAsync(ending) ?? default;
                if (!flush.IsCompleted)
                {
                    memory.KeepOneCopy();
                }

                await flush;
                observer?.Sent(begin, events);
            }
            else if (memory.IsBusy)
            {
                await WaitForMemoryAsync(ending);
                continue;
            }

            memory.Release();
        }
    }

    /// <summary>Writes the responses that are ready, until a flush is due.</summary>
    /// <returns>The number of their events; null if there was no response.</returns>
    private async ValueTask<int?> WriteReadyAsync(IMessageOutput? output, CancellationToken ending)
    {
        var header = member.Header(revision: 0);
        var (events, bytes, maxBytes) = (0, 0L, output?.FlushBytes ?? 1);
        while (bytes < maxBytes && stream.TryBorrow(out var response))
        {
            // The stream may have ended because the client is no longer allowed to read.
            ending.ThrowIfCancellationRequested();
            events += response.Events.Length;
            bytes += ResponseBytes + response.EventBytes;
            if (output is null)
            {
                // JSON is encoded as fast as the client reads it.
                memory.KeepOneCopy();
            }

            if (output is null || !TryEncode(response, header, output))
            {
                await WriteMessagesAsync(response, ending);
            }
        }

        return bytes > 0 ? events : null;
    }

    private bool TryEncode(in Core.WatchResponse response, ResponseHeader header, IMessageOutput output)
    {
        if (response.Kind != WatchResponseKind.Events || !member.EncodesResponses)
        {
            return false;
        }

        (header.Revision, header.Epoch) = (response.Revision, response.EpochIn(member.Store));
        var size = ResponseEncoder.SizeOf(response, header);
        if (response.Watch is { Fragment: true } && size > member.Limits.FragmentBytes)
        {
            return false;
        }

        ResponseEncoder.Write(output.BeginMessage(size), response, header);
        return true;
    }

    private async Task WriteMessagesAsync(Core.WatchResponse response, CancellationToken ending)
    {
        if (response.Kind == WatchResponseKind.Canceled)
        {
            stream.RevisionBytesMax = long.MaxValue;
        }

        var whole = response.ToWire(member);
        var parts = response.Watch is { Fragment: true } ? Fragmenter.Cut(whole, member.Limits.FragmentBytes) : [whole];
        foreach (var part in parts)
        {
            await responses.SendAsync(part, ending);
        }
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
}
