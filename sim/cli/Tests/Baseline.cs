namespace Vigil.Sim.Cli.Tests;

/// <summary>The tests that are known to fail, so that only new failures fail a run.</summary>
/// <param name="names">Their names. That of a theory without arguments stands for all its rows.</param>
internal sealed class Baseline(IReadOnlySet<string> names)
{
    /// <summary>Reads a file with a name on each line, and comments that begin with <c>#</c>.</summary>
    /// <param name="path">Its path; null for an empty baseline.</param>
    public static Baseline Read(string? path) => new(
        (path is null ? [] : File.ReadLines(path)).Select(static line => line.Trim())
            .Where(static line => line is not ("" or ['#', ..])).ToHashSet(StringComparer.Ordinal));

    /// <summary>Marks a failure that is listed as known, and a listed test that has passed.</summary>
    public TestVerdict Apply(TestVerdict verdict) => verdict.Result.Test switch
    {
        var test when verdict.IsRed && (names.Contains(test) || names.Contains(test.Split('(')[0])) =>
            verdict with { Outcome = Outcome.Known },
        var test when verdict.Outcome == Outcome.Passed && names.Contains(test) =>
            verdict with { Message = "it is in the baseline, and can be removed there if it was fixed" },
        _ => verdict,
    };
}
