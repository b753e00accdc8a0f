using Grpc.Core;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>Writes the requests of a streaming call with their proofs. One write at a time.</summary>
internal sealed class ProvenWriter<TRequest, TResponse> : IClientStreamWriter<TRequest>, IDisposable
    where TRequest : class
    where TResponse : class
{
    private readonly CancellationTokenSource _ending;
    private readonly Task<(AsyncClientStreamingCall<Proven, Proven> Stream, ProvenCall Call, CallProof Proof)> _opening;
    private bool _hasBegun;

    /// <summary>Starts to open the stream.</summary>
    public ProvenWriter(AuthenticatedInvoker invoker, Method<TRequest, TResponse> method, CallOptions options)
    {
        _ending = CancellationTokenSource.CreateLinkedTokenSource(options.CancellationToken);
        _opening = invoker.OpenAsync(method.Name, options.WithCancellationToken(_ending.Token));
        Answer = AnswerAsync(invoker, method);
    }

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <summary>The answer; completes when it was received and verified.</summary>
    public Task<TResponse> Answer { get; }

    /// <inheritdoc/>
    public Task WriteAsync(TRequest message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public async Task WriteAsync(TRequest message, CancellationToken cancellationToken)
    {
        var (stream, call, proof) = await _opening;
        var request = proof.Request(ProvenBody.Write(message));
        if (!_hasBegun)
        {
            _hasBegun = true;
            request.Call = call;
        }

        await stream.RequestStream.WriteAsync(request, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task CompleteAsync() => await (await _opening).Stream.RequestStream.CompleteAsync();

    /// <summary>Cancels the call, unless it has completed.</summary>
    public void Dispose()
    {
        _ending.Cancel();
        if (_opening.IsCompletedSuccessfully)
        {
            _opening.Result.Stream.Dispose();
        }

        _ending.Dispose();
        _ = ObserveAsync();
    }

    /// <summary>A caller that gives up does not await the answer, which a host would report as unobserved.</summary>
    private async Task ObserveAsync()
    {
        try
        {
            await Answer;
        }
        catch (RpcException)
        {
            // The call was canceled, or its caller has seen this failure.
        }
    }

    private async Task<TResponse> AnswerAsync(AuthenticatedInvoker invoker, Method<TRequest, TResponse> method)
    {
        var (stream, _, proof) = await _opening;
        return await invoker.ReadAsync(method.ResponseMarshaller, stream.ResponseAsync, proof);
    }
}
