using System.Runtime.CompilerServices;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>The state that the parts of a <see cref="RaftWorld"/> share, and the source of their choices.</summary>
internal sealed class RaftCluster : IEntropy
{
    private readonly List<RaftEvent> _trace = [];
    private RandomWalk? _chance;

    /// <param name="choices">Makes all decisions.</param>
    /// <param name="scope">The size of the cluster, and the settings that may be drawn.</param>
    /// <param name="laneOf">Returns the lane of the messages from one node to another.</param>
    public RaftCluster(ChoiceStream choices, RaftScope scope, Func<ulong, ulong, Lane> laneOf)
    {
        Choices = choices;
        Scope = scope;
        Network = new RaftNetwork(laneOf);
        Oracle = new RaftOracle(() => Steps, law => Log($"BROKEN  {law}", law));
        MessageBudget = new MessageBudget(what => Oracle.Broken(RaftLaw.NoRedundantMessages, what));
        Proposals = new ProposalCheck(what => Oracle.Broken(RaftLaw.Validity, what));
        Settings = RaftSettings.Draw(choices, scope.Focus);
    }

    public ChoiceStream Choices { get; }

    public RaftScope Scope { get; }

    public RaftSettings Settings { get; }

    public RaftNetwork Network { get; }

    public RaftOracle Oracle { get; }

    public MessageBudget MessageBudget { get; }

    public ProposalCheck Proposals { get; }

    /// <summary>The initial members and the spare machines, in the order of their IDs.</summary>
    public List<RaftMember> Members { get; } = [];

    public int Steps { get; set; }

    /// <summary>Whether no faults occur: <see cref="Choose"/> then returns 0.</summary>
    public bool IsCalm { get; set; }

    /// <summary>Whether a node has thrown an exception, which ends the execution.</summary>
    public bool IsOver { get; private set; }

    /// <summary>The events, line by line, if the scope records them.</summary>
    public IReadOnlyList<RaftEvent> Trace => _trace;

    /// <summary>The node whose step is running; null between steps.</summary>
    public string? Running { get; set; }

    public IEnumerable<RaftMember> Up => Members.Where(member => member.Node is not null);

    /// <summary>The leader of the latest term that has one.</summary>
    public RaftMember? Leader =>
        Up.Where(member => member.Node?.Role == RaftRole.Leader).MaxBy(member => member.Node?.Term);

    public RaftMember Find(ulong id) => Members[(int)id - 1];

    public int Choose(ChoiceKind kind, string site, int bound) => IsCalm ? 0 : Choices.Next(kind, site, bound);

    /// <summary>
    /// Runs code of a node. An exception breaks a law and ends the execution, because the node's state is then
    /// undefined.
    /// </summary>
    public void Guard(RaftMember member, Action action)
    {
        try
        {
            action();
            if (member.Node is { } node && Oracle.Observe(node))
            {
                Log($"  n{node.Id} leads term {node.Term}");
                if (member.TransferTerm == node.Term)
                {
                    Oracle.Reach(RaftCoveragePoint.TransferDone);
                }
            }
        }
        catch (Exception failure) when (failure is not ReplayDivergedException)
        {
            Oracle.Broken(RaftLaw.InvariantHeld, $"n{member.Id}: {ExceptionText.Of(failure)}");
            Log($"  n{member.Id} fails: {failure.Message}");
            IsOver = true;
        }
    }

    public void Log([InterpolatedStringHandlerArgument("")] ref RaftLine line, RaftLaw? violated = null)
    {
        if (!Scope.KeepsTrace)
        {
            return;
        }

        // A spare machine has an empty disk until it is added to the cluster.
        var states = Members.Where(static member => member.Disk is not { Snapshot: null, Entries.Count: 0 })
            .Select(static member => NodeState.Of(member.Id, member.Node)).ToList();
        if (_trace is [.., var previous])
        {
            _trace[^1] = previous with { After = states };
        }

        var text = line.ToStringAndClear();
        Scope.OnPlace?.Invoke(_trace.Count);
        _trace.Add(
            new RaftEvent(_trace.Count, Running ?? "outside", text, Choices.Made.Count, violated) { Before = states });
    }

    /// <summary>Draws an index with probabilities given by weights.</summary>
    public int Draw(ChoiceKind kind, string site, ReadOnlySpan<int> weights)
    {
        var sum = 0;
        foreach (var weight in weights)
        {
            sum += weight;
        }

        var point = Choose(kind, site, sum);
        var place = 0;
        while (point >= weights[place])
        {
            point -= weights[place++];
        }

        return place;
    }

    /// <summary>Ends all choices. The nodes draw from a separate generator from now on.</summary>
    public void Freeze()
    {
        Choices.Freeze();
        _chance = new RandomWalk(1);
        IsCalm = true;
    }

    /// <inheritdoc/>
    int IEntropy.Next(string site, int bound) =>
        _chance?.Choose(ChoiceKind.Entropy, site, bound) ?? Choices.Next(ChoiceKind.Entropy, site, bound);
}
