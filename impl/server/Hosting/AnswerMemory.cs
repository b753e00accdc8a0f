using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Vigil.Core;

namespace Vigil.Server.Hosting;

/// <summary>
/// Shares the free part of the heap among the answers that are being sent. Otherwise large ones would fill it, and the
/// allocation that fails might be that of a write, which ends the member.
/// </summary>
/// <param name="heapBytes">The memory that this process may use.</param>
/// <param name="usesAtMost">Measures whether it uses at most the given bytes.</param>
internal sealed class AnswerMemory(long heapBytes, Func<long, bool> usesAtMost) : IAnswerMemory
{
    /// <summary>The size up to which a call's answers are not counted.</summary>
    private const int SmallBytes = 64 << 10;

    /// <summary>How many times its size an answer takes: the pairs, and the connection's buffers.</summary>
    private const int GrpcCopies = 2;

    /// <summary>The same for JSON, which is a third longer, and is built in a buffer that doubles.</summary>
    private const int JsonCopies = 6;

    private readonly AsyncLocal<Call?> _current = new();
    private long _reserved;

    /// <summary>The largest answer, in bytes.</summary>
    public long AnswerBytesMax => heapBytes / 3;

    /// <summary>Counts the answers of a gRPC endpoint, if its clients decide how many pairs they get.</summary>
    public RequestDelegate Around(RequestDelegate serve, IMethod method) => !ReturnsPairs(method) ? serve : context =>
    {
        Begin(context.Response, GrpcCopies);
        return serve(context);
    };

    /// <summary>Like <see cref="Around"/>, for the asynchronous method that serves a call as JSON.</summary>
    public void BeginJson(HttpResponse response, IMethod method)
    {
        if (ReturnsPairs(method))
        {
            Begin(response, JsonCopies);
        }
    }

    /// <summary>Makes a call the current one.</summary>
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

        var more = (call.Copies * call.Bytes) - call.Reserved;
        call.Reserved += more;
        var (reserved, eighth) = (Interlocked.Add(ref _reserved, more), heapBytes / 8);

        // Answers always get an eighth, and always leave one. What other answers have allocated already counts twice.
        if (reserved > eighth && !usesAtMost(heapBytes - eighth - reserved))
        {
            Release(call);
            throw new InsufficientMemoryException(
                $"the answers that are being sent need {reserved} bytes, and less is free; try again, or ask for fewer"
                + " keys at a time");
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

    private static bool ReturnsPairs(IMethod method) => method.ServiceName is "etcdserverpb.KV" or "etcdserverpb.Watch";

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
