namespace Vigil.Sim.Engine;

/// <summary>The verdict of a replay.</summary>
internal enum ReplayResultKind
{
    /// <summary>The recorded choices produce the same execution, with the same result.</summary>
    Exact,

    /// <summary>The recorded execution has changed, but another execution has the same failure.</summary>
    Refound,

    /// <summary>No execution that was tried has the recorded failure.</summary>
    Gone,
}

/// <summary>The result of <see cref="ReplayRule.Apply"/>.</summary>
/// <param name="Kind">The verdict.</param>
/// <param name="Execution">The execution with the failure; the first execution if the failure is gone.</param>
/// <param name="Executions">The number of executions, including the first.</param>
internal sealed record Replayed<T>(ReplayResultKind Kind, T Execution, int Executions);

/// <summary>Decides whether a recorded failure replays exactly, is found again, or is gone.</summary>
internal static class ReplayRule
{
    /// <summary>The number of further executions after which a failure counts as gone.</summary>
    public const int MaxAttempts = 2000;

    /// <summary>The number of attempts at the start that only adapt the recording, without random choices.</summary>
    public const int AdaptedAttempts = 2;

    /// <summary>The number of attempts that stay close to the recorded order.</summary>
    private const int NearbyAttempts = 400;

    /// <summary>Applies the rule.</summary>
    /// <param name="first">The execution of the recorded choices.</param>
    /// <param name="hasRecordedHash">Whether that execution has the recorded hash.</param>
    /// <param name="attempts">Further executions. They are enumerated only as far as necessary.</param>
    /// <param name="hasRecordedResult">Whether an execution fails as the recorded execution did.</param>
    public static Replayed<T> Apply<T>(
        T first, bool hasRecordedHash, IEnumerable<T> attempts, Func<T, bool> hasRecordedResult)
    {
        var executions = 0;
        foreach (var execution in attempts.Prepend(first))
        {
            executions++;
            if (hasRecordedResult(execution))
            {
                var isExact = executions == 1 && hasRecordedHash;
                return new(isExact ? ReplayResultKind.Exact : ReplayResultKind.Refound, execution, executions);
            }
        }

        return new(ReplayResultKind.Gone, first, executions);
    }

    /// <summary>The choosers of further attempts, from the closest to the recording to entirely random.</summary>
    public static IEnumerable<IChooser> Attempts(IReadOnlyList<Choice> choices, EventOrder order, int count) =>
        Enumerable.Range(0, count).Select(IChooser (attempt) => attempt switch
        {
            0 => new EventChooser(order, choices, deviation: null),
            1 => new ReplayChooser(choices, isStrict: false),
            < NearbyAttempts => new EventChooser(order, choices, new RandomWalk((ulong)attempt)),
            _ => new RandomWalk((ulong)attempt),
        });
}
