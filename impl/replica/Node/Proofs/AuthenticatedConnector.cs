using Grpc.Core;

namespace Vigil.Replica;

/// <summary>Connects to other members with proven calls. Thread-safe.</summary>
/// <param name="connector">Creates the underlying connections.</param>
/// <param name="secret">The cluster's secret.</param>
/// <param name="numbers">Generates the caller's numbers.</param>
internal sealed class AuthenticatedConnector(IPeerConnector connector, PeerSecret secret, ProofNumbers numbers)
    : IPeerConnector
{
    /// <summary>Guards <see cref="_invokers"/>; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();

    /// <summary>By member, with its latest addresses, so that all calls to a member share its number.</summary>
    private readonly SortedDictionary<ulong, (string Urls, AuthenticatedInvoker Invoker)> _invokers = [];

    /// <inheritdoc/>
    public CallInvoker Connect(Api.Member member)
    {
        var urls = string.Join(", ", member.PeerURLs);
        lock (_gate)
        {
            if (_invokers.TryGetValue(member.ID, out var known) && known.Urls == urls)
            {
                return known.Invoker;
            }
        }

        var invoker = new AuthenticatedInvoker(connector.Connect(member), member.ID, urls, secret, numbers);
        lock (_gate)
        {
            _invokers[member.ID] = (urls, invoker);
        }

        return invoker;
    }
}
