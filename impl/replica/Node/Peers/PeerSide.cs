using Grpc.Core;

namespace Vigil.Replica;

/// <summary>
/// The parts of a durable member that communicate with the other members: its node, its connections to them, and the
/// service that they call. Only other members should be able to reach that service.
/// </summary>
internal sealed class PeerSide
{
    /// <summary>Creates the parts; the node does not run yet.</summary>
    /// <param name="log">The member's log and its configuration.</param>
    /// <param name="seams">The clock, the source of random numbers and the spawner.</param>
    /// <param name="identity">The member's identity.</param>
    /// <param name="newNode">Creates the node with the given connector.</param>
    /// <exception cref="InvalidDataException">The recovered snapshot is damaged.</exception>
    public PeerSide(
        MemberLog log, MemberSeams seams, ServerIdentity identity, Func<IPeerConnector, ClusterNode> newNode)
    {
        var numbers = log.Secret is null
            ? null
            : new ProofNumbers(seams.Time, seams.Entropy, identity.MemberId);
        Connector = log.Secret is { } secret && numbers is not null
            ? new AuthenticatedConnector(log.Connector, secret, numbers)
            : log.Connector;
        Node = newNode(Connector);
        Open = new PeerService(Node, isOpen: log.Secret is null);
        Proven = new AuthenticatedPeerService(Node, new PeerService(Node, isOpen: true), log.Secret, numbers);
    }

    /// <summary>Connects to the other members.</summary>
    public IPeerConnector Connector { get; }

    /// <summary>The Raft node.</summary>
    public ClusterNode Node { get; }

    /// <summary>The service that members without a shared secret call.</summary>
    public PeerService Open { get; }

    /// <summary>The same service for members that prove that they know the secret.</summary>
    public AuthenticatedPeerService Proven { get; }

    /// <summary>Binds both services.</summary>
    public void Bind(ServiceBinderBase binder)
    {
        WireBinding.Bind(binder, Open);
        WireBinding.Bind(binder, Proven);
    }
}
