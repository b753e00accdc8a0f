namespace Vigil.Sim.Engine;

/// <summary>Runs an execution twice with the same choices, and checks that both runs are identical.</summary>
internal static class DeterminismCheck
{
    /// <summary>Runs the execution with a chooser, and then replays its choices.</summary>
    /// <param name="run">Runs the execution once, and adds each step to the trace.</param>
    /// <param name="chooser">The chooser of the first run.</param>
    /// <param name="seed">The execution's seed, for the error message.</param>
    /// <param name="hasFailed">Selects results that are not repeated, so that no error replaces a failure.</param>
    /// <returns>The result of the first run.</returns>
    /// <exception cref="NotDeterministicException">The second run differed.</exception>
    public static T Run<T>(
        Func<ChoiceStream, StepTrace, T> run, IChooser chooser, ulong seed, Predicate<T>? hasFailed = null)
    {
        var (first, second) = (new StepTrace(), new StepTrace());
        var choices = new ChoiceStream(chooser);
        var result = run(choices, first);
        if (hasFailed?.Invoke(result) == true)
        {
            return result;
        }

        var again = new ChoiceStream(new ReplayChooser(choices.Made, isStrict: true));
        string? stopped = null;
        try
        {
            run(again, second);
        }
        catch (ReplayDivergedException diverged)
        {
            stopped = diverged.Message;
        }

        var difference = StepTrace.Difference(first, second, stopped)
            ?? (choices.Hash == again.Hash ? null : "all steps were equal, but the results differ");
        return difference is null ? result : throw new NotDeterministicException(seed, difference);
    }
}

/// <summary>
/// Thrown when the same choices led to two different executions: something outside the scheduler makes a choice.
/// </summary>
/// <param name="seed">The seed of the execution.</param>
/// <param name="difference">Where the two runs diverge.</param>
internal sealed class NotDeterministicException(ulong seed, string difference) : Exception(
    $"Execution 0x{seed:x} is not determined by its choices: {difference}. Something outside the scheduler makes a "
    + "choice: a real clock, a random source, a hash code of a reference, or static state. To check again, "
    + $"use `--seed 0x{seed:x} -n 1` with the same options.")
{
    /// <summary>The seed of the execution.</summary>
    public ulong Seed { get; } = seed;

    /// <summary>Where the two runs diverge.</summary>
    public string Difference { get; } = difference;
}
