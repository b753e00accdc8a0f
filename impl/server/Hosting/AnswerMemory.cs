using Microsoft.AspNetCore.Http;
using Vigil.Core;

namespace Vigil.Server.Hosting;

/// <summary>
/// Shares what the store leaves of the heap among the answers that are being sent. Otherwise several large ones would
/// fill it, and the allocation that fails might be that of a write, which ends the member.
/// </summary>
/// <param name="heapBytes">The memory that this process may use.</param>
internal sealed class AnswerMemory(long heapBytes) : IAnswerMemory
{
    /// <summary>The size up to which a call's answers are not counted.</summary>
    private const int SmallBytes = 64 << 10;

    private readonly AsyncLocal<Call?> _current = new();
    private long _reserved;

    /// <summary>The largest answer, in bytes.</summary>
    public long AnswerBytesMax => heapBytes / 3;

    /// <summary>Reads the memory that the store and its log use now.</summary>
    public Func<long> ReadUsed { get; set; } = static () => 0;

    /// <summary>Makes a call the current one, for the asynchronous method that serves it.</summary>
    /// <param name="response">The call's reservations end when this was sent.</param>
    /// <param name="copies">How many times its size an answer takes until then.</param>
    public void Begin(HttpResponse response, int copies) => _current.Value = new Call(response, copies);

    /// <inheritdoc/>
    public void Reserve(long bytes)
    {
        if (bytes == 0 || _current.Value is not { } call || (call.Bytes += bytes) <= SmallBytes)
        {
            return;
        }

        if (!call.IsRegistered)
        {
            call.IsRegistered = true;
            call.Response.OnCompleted(() =>
            {
                Release(call);
                return Task.CompletedTask;
            });
        }

        // An eighth is left to the rest of the process, and answers always get as much.
        var max = Math.Max(heapBytes / 8, heapBytes - (heapBytes / 8) - ReadUsed());
        var more = (call.Copies * call.Bytes) - call.Reserved;
        call.Reserved += more;
        if (Interlocked.Add(ref _reserved, more) > max)
        {
            Release(call);
            throw new InsufficientMemoryException(
                $"the answers that are being sent need more than the {max} bytes that are free; try again, or ask for"
                + " fewer keys at a time");
        }
    }

    /// <inheritdoc/>
    public void Release()
    {
        if (_current.Value is { } call)
        {
            Release(call);
        }
    }

    private void Release(Call call)
    {
        if (call.Reserved > 0)
        {
            Interlocked.Add(ref _reserved, -call.Reserved);
        }

        (call.Bytes, call.Reserved) = (0, 0);
    }

    /// <summary>Used by one part of a call at a time: the one that reads the store and sends.</summary>
    private sealed record Call(HttpResponse Response, int Copies)
    {
        public long Bytes { get; set; }

        public long Reserved { get; set; }

        public bool IsRegistered { get; set; }
    }
}
