using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server.Hosting.Transport;

/// <summary>The transport of a call over gRPC, JSON or a WebSocket. Dispose it when the response was sent.</summary>
internal sealed class HttpTransport : ICallTransport, IDisposable
{
    /// <summary>Guards <see cref="_http"/> and <see cref="_upload"/>.</summary>
    private readonly object _gate = new();
    private readonly TransferMeter _meter;
    private readonly BlockPool _blocks;

    /// <summary>Null after the call, because Kestrel reuses the context for another request.</summary>
    private HttpContext? _http;

    /// <summary>The request body while it is received; otherwise null.</summary>
    private PipeReader? _upload;
    private List<IDisposable>? _resources;
    private IDisposable? _untilResponse;
    private volatile bool _isEnding;

    /// <summary>Creates the transport, and adds it to the features of a request.</summary>
    public HttpTransport(HttpContext http, MemoryAccount memory)
    {
        _http = http;
        _meter = new TransferMeter(memory.Time);
        _blocks = memory.Blocks;
        http.Features.Set(this);
    }

    /// <inheritdoc/>
    public bool IsPaced => true;

    /// <inheritdoc/>
    public IMessageOutput? Output { get; set; }

    /// <inheritdoc/>
    public TimeSpan StalledFor => _meter.Lag;

    /// <summary>Creates a buffer for <see cref="SendAsync"/>.</summary>
    public BlockBuffer CreateBuffer() => new(_blocks);

    /// <summary>Empties a buffer into a response body one block at a time, as fast as the client reads.</summary>
    /// <remarks>
    /// Kestrel reports no progress within a write, so a slow client of a large write would look like a stalled client.
    /// After <see cref="StopWaiting"/>, the rest is written at once, so that the last message stays whole.
    /// </remarks>
    /// <exception cref="OperationCanceledException">The call was aborted, for example by a failed step.</exception>
    public async ValueTask<FlushResult> SendAsync(
        BlockBuffer buffer, PipeWriter body, CancellationToken cancellationToken)
    {
        FlushResult result = default;
        while (!result.IsCompleted && Fill(buffer))
        {
            var bytes = buffer.MoveBlockTo(body);
            if (!_isEnding)
            {
                result = await WaitForClientAsync(body.FlushAsync(cancellationToken), bytes);
            }
        }

        return result;
    }

    /// <summary>Keeps <see cref="SendAsync"/> from waiting again. Kestrel doesn't report a canceled flush.</summary>
    public void StopWaiting() => _isEnding = true;

    /// <summary>Awaits a read or a write that only the client can complete.</summary>
    /// <param name="transfer">The read or the write.</param>
    /// <param name="bytes">The size of the write, or the size of the previous read.</param>
    public async ValueTask<T> WaitForClientAsync<T>(ValueTask<T> transfer, long bytes)
    {
        BeginResponding();
        _meter.Record(bytes: 0, isWaiting: !transfer.IsCompleted);
        try
        {
            return await transfer;
        }
        finally
        {
            _meter.Record(bytes, isWaiting: false);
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

    /// <summary>Disposes an object before the call waits for its client again, or when the call ends.</summary>
    public void DisposeWhenResponding(IDisposable resource) => _untilResponse = resource;

    /// <summary>Disposes the object from <see cref="DisposeWhenResponding"/> now.</summary>
    public void BeginResponding() => Interlocked.Exchange(ref _untilResponse, null)?.Dispose();

    /// <inheritdoc/>
    public void Dispose()
    {
        BeginResponding();
        lock (_gate)
        {
            (_http, _upload) = (null, null);
        }

        _resources?.ForEach(static resource => resource.Dispose());
    }

    /// <summary>Encodes the next block, and returns whether there is something to send.</summary>
    private bool Fill(BlockBuffer buffer)
    {
        if (buffer.HasSteps)
        {
            // Kestrel discards the writes to an aborted request without an error.
            _http?.RequestAborted.ThrowIfCancellationRequested();
            try
            {
                buffer.Fill();
            }
            catch (RpcException failure)
            {
                Abort();
                throw new OperationCanceledException("A status can't follow a part of a message.", failure);
            }
        }

        return buffer.Length > 0;
    }
}
