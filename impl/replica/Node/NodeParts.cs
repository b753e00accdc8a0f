using Vigil.Core;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>The components of a node. The store, the lessor and the alarms are shared with the gRPC services.</summary>
internal sealed record NodeParts
{
    /// <summary>This member's identity, the same as on its disk.</summary>
    public required ServerIdentity Identity { get; init; }

    /// <summary>An empty store, into which the node loads what was recovered from the disk.</summary>
    public required WatchableStore Store { get; init; }

    /// <summary>The lessor of <see cref="Store"/>.</summary>
    public required Lessor Lessor { get; init; }

    /// <summary>The raised alarms.</summary>
    public required Alarms Alarms { get; init; }

    /// <summary>Users, roles and permissions.</summary>
    public required AuthStore Auth { get; init; }

    /// <summary>The log on the member's disk; the node closes it.</summary>
    public required LogStore Storage { get; init; }

    /// <summary>
    /// The members that a member without data accepts messages from until the leader's snapshot lists the members.
    /// Empty for members with data.
    /// </summary>
    public IReadOnlyList<Api.Member> KnownPeers { get; init; } = [];

    /// <summary>Whether the cluster is known to have committed nothing before this process started.</summary>
    public bool IsClusterNew { get; init; }

    /// <summary>Connects to the other members.</summary>
    public required IPeerConnector Connector { get; init; }

    /// <summary>
    /// Called with the reason when another member refuses this one's messages: it belongs to another cluster, or is a
    /// different member. Called from any thread, and again at each attempt. Null for no callback.
    /// </summary>
    public Action<Api.Member, string>? OnRefused { get; init; }

    /// <summary>
    /// Called when a message to the peer port was refused or an entry of the log was skipped, with the reason and
    /// whether no correct member can have sent it. Called from any thread, at a bounded rate. Null for no callback.
    /// </summary>
    public Action<string, bool>? OnForged { get; init; }

    /// <summary>Receives the node's events; null for no observer.</summary>
    public INodeObserver? Observer { get; init; }

    /// <inheritdoc cref="MemberSeams.Memory"/>
    public required MemoryAccount Memory { get; init; }

    /// <summary>The node's clock; only monotonic time matters.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Turns the ticks of the node's timer into Raft's ticks.</summary>
    public required IRaftTicker Ticker { get; init; }

    /// <summary>Dates the times of an embedded store's leases; null on a server.</summary>
    public LeaseClock? LeaseClock { get; init; }

    /// <summary>The node's source of random numbers.</summary>
    public required IEntropy Entropy { get; init; }

    /// <summary>Starts the node's tasks.</summary>
    public required ISpawner Spawner { get; init; }

    /// <summary>Called with the name of a task that failed and the exception; see <see cref="Supervisor"/>.</summary>
    public required Action<string, Exception> OnFault { get; init; }
}
