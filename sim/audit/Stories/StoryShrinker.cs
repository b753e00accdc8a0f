namespace Vigil.Sim.Audit;

/// <summary>
/// Minimizes a story that breaks a law by running smaller variants. A variant only counts if it fails in enough of
/// its runs, which excludes failures that need luck.
/// </summary>
/// <param name="fails">Runs a story once; true when the same law was broken.</param>
/// <param name="options">The limits, and the required number of failures.</param>
internal sealed class StoryShrinker(Func<AuditPlan, Task<bool>> fails, StoryShrinkerOptions options)
{
    /// <summary>The number of runs so far.</summary>
    public int Runs { get; private set; }

    /// <summary>Shrinks a story.</summary>
    /// <returns>The smallest story that failed often enough, or the original one.</returns>
    public async Task<AuditPlan> ShrinkAsync(AuditPlan story)
    {
        var smallest = story;
        var seen = new HashSet<string>(StringComparer.Ordinal) { StoryFile.Write(story) };
        var isSmaller = true;
        while (isSmaller)
        {
            isSmaller = false;
            foreach (var candidate in StoryShrinks.Of(smallest))
            {
                if (options.IsOver() || Runs >= options.MaxRuns)
                {
                    return smallest;
                }

                if (seen.Add(StoryFile.Write(candidate)) && await FailsAsync(candidate))
                {
                    smallest = candidate;
                    options.OnSmaller(smallest);
                    isSmaller = true;
                    break;
                }
            }
        }

        return smallest;
    }

    /// <summary>Whether enough runs fail. Stops early when the remaining runs can't change the result.</summary>
    private async Task<bool> FailsAsync(AuditPlan story)
    {
        var failed = 0;
        for (var run = 0; run < options.Tries; run++)
        {
            Runs++;
            failed += await fails(story) ? 1 : 0;
            if (failed >= options.Needed || failed + options.Tries - run - 1 < options.Needed)
            {
                break;
            }
        }

        return failed >= options.Needed;
    }
}

/// <summary>The limits of a <see cref="StoryShrinker"/>, and when it accepts a failure.</summary>
internal sealed record StoryShrinkerOptions
{
    /// <summary>The maximum number of runs per story.</summary>
    public int Tries { get; init; } = 3;

    /// <summary>How many of them must fail.</summary>
    public int Needed { get; init; } = 3;

    /// <summary>The maximum number of runs in total.</summary>
    public int MaxRuns { get; init; } = 1_000;

    /// <summary>Called before each candidate; true to stop.</summary>
    public Func<bool> IsOver { get; init; } = static () => false;

    /// <summary>Called with each smaller story.</summary>
    public Action<AuditPlan> OnSmaller { get; init; } = static _ => { };
}
