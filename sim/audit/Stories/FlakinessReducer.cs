namespace Vigil.Sim.Audit;

/// <summary>
/// Makes a story fail more reliably. Small stories depend on timing, and often only lack a pause in the right place.
/// </summary>
/// <param name="fails">Runs a story once; true when the same law was broken.</param>
/// <param name="isOver">Called before each run; true to stop.</param>
internal sealed class FlakinessReducer(Func<AuditPlan, Task<bool>> fails, Func<bool> isOver)
{
    /// <summary>The number of runs per story.</summary>
    public const int Runs = 10;
    public const int Enough = 9;

    private static readonly int[] PausesMs = [250, 1_000];

    /// <summary>Searches for a variant of the story that fails in nine of ten runs.</summary>
    /// <returns>The story that failed most often, with its number of failures.</returns>
    public async Task<(AuditPlan Story, int Failed)> SteadyAsync(AuditPlan story)
    {
        var best = (Story: story, Failed: await CountAsync(story, atLeast: 0));
        var isBetter = true;
        while (isBetter && best.Failed < Enough && !isOver())
        {
            isBetter = false;
            foreach (var candidate in Beside(best.Story))
            {
                var failed = await CountAsync(candidate, best.Failed + 1);
                if (failed > best.Failed)
                {
                    best = (candidate, failed);
                    isBetter = true;
                    break;
                }
            }
        }

        return best;
    }

    /// <summary>The variants of a story: with clients merged, or with a pause after a step.</summary>
    internal static IEnumerable<AuditPlan> Beside(AuditPlan story)
    {
        foreach (var merged in StoryShrinks.Merged(story))
        {
            yield return merged;
        }

        foreach (var pause in PausesMs)
        {
            for (var client = 0; client < story.Clients.Count; client++)
            {
                var steps = story.Clients[client].Steps;
                for (var place = 0; place < steps.Count; place++)
                {
                    if (steps[place].PauseMs < pause && steps[place].Times == 1)
                    {
                        AuditStep[] rested = [.. steps];
                        rested[place] = steps[place] with { PauseMs = pause };
                        yield return StoryShrinks.WithSteps(story, client, rested);
                    }
                }
            }
        }
    }

    /// <summary>Counts the failures of a story. Stops early when it can't reach the required number any more.</summary>
    private async Task<int> CountAsync(AuditPlan story, int atLeast)
    {
        var failed = 0;
        for (var run = 0; run < Runs && failed + Runs - run >= atLeast && !isOver(); run++)
        {
            failed += await fails(story) ? 1 : 0;
        }

        return failed;
    }
}
