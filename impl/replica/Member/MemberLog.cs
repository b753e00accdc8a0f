using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>The log of a durable member, and what it needs to communicate with the other members.</summary>
/// <param name="Storage">The open log; the member closes it.</param>
/// <param name="Recovered">The data recovered from the log.</param>
/// <param name="Connector">Connects to the other members.</param>
/// <param name="Node">The node's configuration.</param>
internal sealed record MemberLog(LogStore Storage, Recovered Recovered, IPeerConnector Connector, NodeOptions Node)
{
    /// <inheritdoc cref="NodeParts.KnownPeers"/>
    public IReadOnlyList<Api.Member> KnownPeers { get; init; } = [];

    /// <inheritdoc cref="NodeParts.IsClusterNew"/>
    public bool IsClusterNew { get; init; }

    /// <summary>Reads the free and the total bytes of the member's disk; null if they are unknown.</summary>
    public Func<(long Free, long Total)>? ReadDisk { get; init; }

    /// <inheritdoc cref="MemberUpkeep.CompactsAtStart"/>
    public bool CompactsAtStart { get; init; }

    /// <summary>The secret that the members share; null for none.</summary>
    public PeerSecret? Secret { get; init; }

    /// <inheritdoc cref="NodeParts.OnRefused"/>
    public Action<Api.Member, string>? OnRefused { get; init; }

    /// <inheritdoc cref="NodeParts.OnForged"/>
    public Action<string, bool>? OnForged { get; init; }

    /// <inheritdoc cref="NodeParts.Ticker"/>
    public IRaftTicker Ticker { get; init; } = new SteadyTicker();

    /// <inheritdoc cref="NodeParts.Observer"/>
    public INodeObserver? Observer { get; init; }
}
