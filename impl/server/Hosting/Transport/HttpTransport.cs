using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Vigil.Seams;
using Vigil.Server.Memory;

namespace Vigil.Server.Hosting.Transport;

/// <summary>The transport of a call over gRPC, JSON or a WebSocket. Dispose it when the response was sent.</summary>
internal sealed class HttpTransport : ICallTransport, IDisposable
{
    /// <summary>The pairs, and their encoding.</summary>
    public const int GrpcCopies = 2;

    /// <summary>The pairs, and two copies of their JSON text, which is a third longer.</summary>
    public const int JsonCopies = 4;

    private const long NotWaiting = long.MaxValue;

    /// <summary>Guards <see cref="_http"/> and <see cref="_upload"/>.</summary>
    private readonly object _gate = new();
    private readonly TimeProvider _time;
    private readonly BlockPool _blocks;

    /// <summary>Null after the call, because Kestrel reuses the context for another request.</summary>
    private HttpContext? _http;

    /// <summary>The request body while it is received; otherwise null.</summary>
    private PipeReader? _upload;
    private List<IDisposable>? _resources;
    private long _waitingSince = NotWaiting;
    private volatile bool _isEnding;

    /// <summary>Creates the transport, and adds it to the features of a request.</summary>
    public HttpTransport(HttpContext http, int responseCopies, MemoryAccount memory)
    {
        _http = http;
        _time = memory.Time;
        _blocks = memory.Blocks;
        ResponseCopies = responseCopies;
        http.Features.Set(this);
    }

    /// <inheritdoc/>
    public int ResponseCopies { get; }

    /// <inheritdoc/>
    public IMessageOutput? Output { get; set; }

    /// <summary>Runs the encoding of large responses; null if their encoding is cheap.</summary>
    public BoundedWork? EncodingWork { get; init; }

    /// <summary>Whether the call has reserved memory, so that its waits have to be measured.</summary>
    public bool HasReserved => _resources is not null;

    /// <inheritdoc/>
    public TimeSpan StalledFor
    {
        get
        {
            var (since, now) = (Interlocked.Read(ref _waitingSince), _time.GetTimestamp());
            return since < now ? _time.GetElapsedTime(since, now) : TimeSpan.Zero;
        }
    }

    /// <summary>Creates a buffer for <see cref="SendAsync"/>.</summary>
    public BlockBuffer CreateBuffer() => new(_blocks);

    /// <summary>Empties a buffer into a response body one block at a time, as fast as the client reads.</summary>
    /// <remarks>
    /// Kestrel reports no progress within a write, so a slow client of a large write would look like a stalled client.
    /// After <see cref="StopWaiting"/>, the rest is written at once, so that the last message stays whole.
    /// </remarks>
    public async ValueTask<FlushResult> SendAsync(
        BlockBuffer buffer, PipeWriter body, CancellationToken cancellationToken)
    {
        FlushResult result = default;
        while (!result.IsCompleted && buffer.Length > 0)
        {
            buffer.MoveBlockTo(body);
            if (!_isEnding)
            {
                result = await WaitForClientAsync(body.FlushAsync(cancellationToken));
            }
        }

        return result;
    }

    /// <summary>Keeps <see cref="SendAsync"/> from waiting again. Kestrel doesn't report a canceled flush.</summary>
    public void StopWaiting() => _isEnding = true;

    /// <summary>Awaits a read or a write that only the client can complete.</summary>
    /// <param name="transfer">The read or the write.</param>
    /// <param name="allowedSeconds">The time that the transfer may take before the call counts as stalled.</param>
    public async ValueTask<T> WaitForClientAsync<T>(ValueTask<T> transfer, int allowedSeconds = 0)
    {
        Interlocked.Exchange(ref _waitingSince, _time.GetTimestamp() + (allowedSeconds * _time.TimestampFrequency));
        try
        {
            return await transfer;
        }
        finally
        {
            Interlocked.Exchange(ref _waitingSince, NotWaiting);
        }
    }

    /// <summary>Makes <see cref="Abort"/> cancel the reads of a request body instead of resetting the call.</summary>
    public void BeginUpload(PipeReader body)
    {
        lock (_gate)
        {
            _upload = body;
        }
    }

    /// <summary>Ends <see cref="BeginUpload"/>, and returns false if the call was aborted meanwhile.</summary>
    public bool TryEndUpload()
    {
        lock (_gate)
        {
            (var body, _upload) = (_upload, null);
            return body is not null;
        }
    }

    /// <inheritdoc/>
    public void Abort()
    {
        lock (_gate)
        {
            if (_upload is { } body)
            {
                _upload = null;
                body.CancelPendingRead();
            }
            else
            {
                _http?.Abort();
            }
        }
    }

    /// <inheritdoc/>
    public void DisposeWhenSent(IDisposable resource) => (_resources ??= []).Add(resource);

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            (_http, _upload) = (null, null);
        }

        _resources?.ForEach(static resource => resource.Dispose());
    }
}
