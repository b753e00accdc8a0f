using Google.Protobuf;
using Grpc.Core;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>Reads the requests of a proven call, each after its proof was verified.</summary>
/// <param name="first">The first request, which was already verified.</param>
/// <param name="rest">The following requests.</param>
/// <param name="parser">Parses the content of a request.</param>
/// <param name="isProven">Verifies the next request.</param>
internal sealed class ProvenReader<T>(
    Proven first, IAsyncStreamReader<Proven> rest, MessageParser<T> parser, Func<Proven, bool> isProven)
    : IAsyncStreamReader<T>
    where T : class, IMessage<T>
{
    private Proven? _first = first;
    private T? _current;

    /// <inheritdoc/>
    public T Current => _current ?? throw new InvalidOperationException("Nothing was read yet.");

    /// <summary>Whether reading stopped at a request with an invalid proof.</summary>
    public bool IsForged { get; private set; }

    /// <inheritdoc/>
    /// <exception cref="RpcException">The next request is not proven.</exception>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        var next = _first;
        _first = null;
        if (next is null)
        {
            if (!await rest.MoveNext(cancellationToken))
            {
                return false;
            }

            next = rest.Current;
            if (!isProven(next))
            {
                IsForged = true;
                throw AuthenticatedPeerService.Refusal;
            }
        }

        _current = parser.ParseFrom(next.Body);
        return true;
    }
}
