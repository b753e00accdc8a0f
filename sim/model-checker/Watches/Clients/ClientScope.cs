using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The bounds of a search of the real client, watch service and store, with connections that break.</summary>
/// <inheritdoc cref="WatchScope"/>
internal sealed record ClientScope(string Name, Situations Required) : WatchScope(Name, Required)
{
    /// <summary>The value of <see cref="Breaks"/> with which calls can break again and again.</summary>
    public const int AnyNumber = int.MaxValue;

    /// <summary>The watch of each consumer; one or two. The consumers start in this order.</summary>
    public Model.WatchRequest[] Consumers { get; init; } = [WatchShapes.BothKeys];

    /// <summary>The client's endpoints, in the order in which it tries them. A follower lags by any amount.</summary>
    public MemberRole[] Endpoints { get; init; } = [MemberRole.Leader];

    /// <summary>The number of calls that break, and lose the messages that are in flight.</summary>
    public int Breaks { get; init; }

    /// <summary>The number of times that a consumer crashes, and restarts from its saved position.</summary>
    public int Crashes { get; init; }

    /// <summary>The number of times that the members start again, with any revision that the leader has had.</summary>
    public int Resets { get; init; }

    /// <summary>Whether the members name no epochs, and report a version of etcd that orders its progress.</summary>
    public bool ActsAsEtcd { get; init; }

    /// <summary>The number of times that the client checks a stream, or repeats a progress request.</summary>
    public int Checks { get; init; }

    /// <inheritdoc cref="Client.VigilClientOptions.MergeWatches"/>
    public bool MergeWatches { get; init; }

    /// <inheritdoc cref="Client.ClientWatchOptions.Resync"/>
    public bool Resync { get; init; }

    /// <summary>The number of bytes after which the sender flushes. By default, it flushes every response.</summary>
    public int FlushBytes { get; init; } = 1;

    /// <summary>Whether the state hash includes the <see cref="DeadValues"/>.</summary>
    public bool HashesDeadValues { get; init; }

    /// <summary>Whether a second member applies the leader's writes.</summary>
    public bool HasFollower => Endpoints.Length > 1;

    /// <inheritdoc/>
    public override StateSpace CreateSpace() => new ClientSpace(this);

    /// <inheritdoc/>
    protected override string[] DescribeOwnBounds() =>
    [
        Count(Endpoints.Length, "member") + (ActsAsEtcd ? " without epochs" : ""),
        Count(Consumers.Length, MergeWatches ? "merged watch" : "watch"),
        Breaks == AnyNumber ? "any number of broken calls" : Count(Breaks, "broken call"),
        Count(Crashes, "consumer crash"), Count(Checks, "periodic check"),
        Resets == 0 ? "" : Count(Resets, "reset") + Kinds(Enum.GetValues<ResetKind>().Length),
    ];
}

/// <summary>The members of a scope.</summary>
internal enum MemberRole : byte
{
    /// <summary>Applies each write immediately.</summary>
    Leader,

    /// <summary>Applies the leader's writes later.</summary>
    Follower,
}
