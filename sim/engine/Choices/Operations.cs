namespace Vigil.Sim.Engine;

/// <summary>Removes whole operations from the choices of a test that generates its input while it runs.</summary>
/// <remarks>
/// During shrinking, each operation starts with a <see cref="ChoiceKind.Operation"/> choice, and the sites of generated
/// values carry the name of their process. A <see cref="SiteChooser"/> then gives the remaining operations their
/// original values, even if processes interleave differently.
/// </remarks>
internal static class Operations
{
    private const char Separator = '/';

    /// <summary>Qualifies a site with the process that makes the choice.</summary>
    public static string SiteOf(string process, string site) => $"{process}{Separator}{site}";

    /// <summary>Whether a choice starts an operation that runs.</summary>
    public static bool Runs(Choice choice) => choice is { Kind: ChoiceKind.Operation, Value: 1 };

    /// <summary>Replays choices that were recorded without operations, and runs every operation.</summary>
    public static IChooser RunAll(IReadOnlyList<Choice> recorded) =>
        new AllOperations(new ReplayChooser(recorded, isStrict: false));

    /// <summary>Returns the choices with some consecutive operations of one loop skipped.</summary>
    /// <param name="choices">The choices of an execution.</param>
    /// <param name="loop">The site of the loop's operations.</param>
    /// <param name="first">The index of the first skipped operation, among the loop's operations that run.</param>
    /// <param name="count">The number of skipped operations.</param>
    /// <param name="dropsValues">Whether to also drop the choices that were made during these operations.</param>
    public static List<Choice> Skip(IReadOnlyList<Choice> choices, string loop, int first, int count, bool dropsValues)
    {
        var process = loop[..(loop.IndexOf(Separator) + 1)];
        var result = new List<Choice>(choices.Count);
        var index = 0;
        int? skippedFrom = null;
        foreach (var choice in choices)
        {
            if (choice.Site != loop)
            {
                result.Add(choice);
                continue;
            }

            // Only the next operation shows where the previous operation ended.
            if (dropsValues && skippedFrom is { } start)
            {
                DropValues(result, start, process);
            }

            var isSkipped = Runs(choice) && index >= first && index < first + count;
            index += Runs(choice) ? 1 : 0;
            result.Add(isSkipped ? choice with { Value = 0 } : choice);
            skippedFrom = isSkipped ? result.Count : null;
        }

        return result;
    }

    /// <summary>Drops the choices from an index on, except for the values of concurrent processes.</summary>
    private static void DropValues(List<Choice> choices, int start, string process)
    {
        var ofOthers = choices[start..].FindAll(choice =>
            choice.Site.Contains(Separator) && !choice.Site.StartsWith(process, StringComparison.Ordinal));
        choices.RemoveRange(start, choices.Count - start);
        choices.AddRange(ofOthers);
    }

    private sealed class AllOperations(IChooser inner) : IChooser
    {
        public int Choose(ChoiceKind kind, string site, int bound) =>
            kind == ChoiceKind.Operation ? 1 : inner.Choose(kind, site, bound);
    }
}
