namespace Vigil.Sim.RaceFinder;

/// <summary>Compares the executions of a test's seeds across separate processes.</summary>
/// <param name="Test">The name of the test.</param>
/// <param name="Executions">The number of seeds.</param>
/// <param name="Same">
/// The number of seeds for which a second process, which ran the seeds in the same order, had the same trace.
/// </param>
/// <param name="SameAlone">
/// The number of seeds for which a third process, which ran the seeds in reverse order, had the same trace.
/// Differences that occur only there come from state left by earlier executions, such as a static field.
/// </param>
/// <param name="ExecutionsASecond">
/// The number of executions per second of real time in one process, without its start.
/// </param>
/// <param name="Failure">The first failure; null when there is none.</param>
/// <param name="Uncontrolled">What the test did that the search does not control.</param>
internal sealed record SeedTraces(
    string Test,
    int Executions,
    int Same,
    int SameAlone,
    double ExecutionsASecond,
    string? Failure,
    IReadOnlyList<string> Uncontrolled)
{
    /// <summary>Compares three runs.</summary>
    /// <param name="test">The name of the test.</param>
    /// <param name="first">The run in the first process.</param>
    /// <param name="second">The run in the second process.</param>
    /// <param name="backwards">The run in reverse order.</param>
    public static SeedTraces Of(string test, WorkerAnswer first, WorkerAnswer second, WorkerAnswer backwards) => new(
        test,
        first.Executions,
        CountSame(first, second),
        CountSame(first, backwards),
        first.Executions / first.Seconds,
        first.FirstFailure ?? first.NotSearched,
        [.. first.Uncontrolled.Union(second.Uncontrolled).Union(backwards.Uncontrolled)]);

    private static int CountSame(WorkerAnswer one, WorkerAnswer other) =>
        one.Traces.Count(trace => other.Traces.TryGetValue(trace.Key, out var hash) && hash == trace.Value);
}
