namespace Vigil.Sim.Harness;

/// <summary>A situation that enough cases must reach, so that a guarantee doesn't hold vacuously.</summary>
/// <param name="Name">The situation in words.</param>
/// <param name="IsReached">Whether a history shows the situation.</param>
/// <param name="Percent">The minimum share on one server; 0 if it isn't required there.</param>
/// <param name="ClusterPercent">The minimum share on three members.</param>
internal sealed record Share(string Name, Func<ExecutionHistory, bool> IsReached, int Percent, int ClusterPercent)
{
    /// <summary>The term before the first election.</summary>
    private const ulong InitialTerm = 1;

    /// <summary>A watch receives responses in more than one Raft term after the first election.</summary>
    public static Share WatchSpannedElection(int percent) => OfWatch(
        "a watch spanned an election",
        static watch => watch.Sources.Select(static one => one.Term).Distinct().Count(term => term > InitialTerm) > 1,
        percent: 0,
        percent);

    /// <summary>A watch receives responses from more than one member.</summary>
    public static Share WatchChangedMember(int percent) => OfWatch(
        "a watch changed its member",
        static watch => watch.Sources.DistinctBy(static one => one.Member).Count() > 1,
        percent: 0,
        percent);

    /// <summary>A situation that any one watch can show.</summary>
    public static Share OfWatch(string name, Func<WatchRecord, bool> matches, int percent, int clusterPercent) =>
        new(name, history => history.Watches.Any(matches), percent, clusterPercent);

    /// <summary>A situation that any one call of a client can show.</summary>
    public static Share OfCall(string name, Func<Operation, bool> matches, int percent, int clusterPercent) =>
        new(name, history => history.Operations.Any(call => call.IsOfClient && matches(call)), percent, clusterPercent);
}
