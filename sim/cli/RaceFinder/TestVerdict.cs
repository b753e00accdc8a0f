using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Cli;

/// <summary>How the search of a test has ended.</summary>
internal enum Outcome
{
    /// <summary>No execution failed.</summary>
    Passed,

    /// <summary>An execution failed.</summary>
    Broken,

    /// <summary>The test has a data race.</summary>
    Race,

    /// <summary>The test does something that the search can't control.</summary>
    NotSearched,

    /// <summary>The process of the test ended without a result.</summary>
    Unfinished,

    /// <summary>A signal stopped the search.</summary>
    Stopped,

    /// <summary>No execution failed, but the time was up before all of the test's own code was tried.</summary>
    Incomplete,

    /// <summary>The test failed, and is in the baseline.</summary>
    Known,

    /// <summary>No execution failed, because the test checked too little.</summary>
    Unchecked,
}

/// <summary>The search of a test as it is reported.</summary>
/// <param name="Result">Its result, as far as there is one.</param>
/// <param name="Outcome">How it has ended.</param>
/// <param name="Took">Its real time, including shrinking and repeats in fresh processes.</param>
internal sealed record TestVerdict(ControlledResult Result, Outcome Outcome, TimeSpan Took)
{
    /// <summary>What went wrong, or why the test was not searched to the end; null for neither.</summary>
    public string? Message { get; init; }

    /// <summary>The files of its failure; null for no failure.</summary>
    public (string Schedule, string Page)? Files { get; init; }

    /// <summary>The file of a failure that was not shrunk, since its search has ended first; null for none.</summary>
    public string? Unshrunk { get; init; }

    /// <summary>The command that brings its failure or its races back from the seed; null for none.</summary>
    public string? BySeed { get; init; }

    /// <summary>Whether the test failed, has a data race, or checked too little.</summary>
    public bool IsRed => Outcome is Outcome.Broken or Outcome.Race or Outcome.Unchecked
        || (Outcome == Outcome.Incomplete && Result.Overdue is not null);

    /// <summary>Creates the verdict of a result, and saves its failure in the folder <c>failures</c>.</summary>
    public static TestVerdict Of(ControlledResult result, TimeSpan took)
    {
        var outcome = result.NormalFailure is not null ? Outcome.Broken
            : result.Unchecked is not null ? Outcome.Unchecked
            : result.NotSearched is not null ? Outcome.NotSearched
            : result.Failure is { Found.IsRace: false } ? Outcome.Broken
            : result.IsRed ? Outcome.Race
            : result.Untried is not null ? Outcome.Incomplete
            : Outcome.Passed;
        return new TestVerdict(result, outcome, took)
        {
            Message = result.Unchecked ?? result.Unsearched ?? result.Failure?.Message ?? result.Overdue
                ?? result.Races.Select(static race => $"data race: {race}").FirstOrDefault()
                ?? (result.Untried is { } untried ? $"{untried}; raise --seconds or --total-seconds" : null),
            Files = result.Failure is { } failure ? Save(failure, result.Test) : null,
        };
    }

    /// <summary>The exit code after some of a number of tests have ended. A failure counts most.</summary>
    public static int ExitCodeOf(IReadOnlyList<TestVerdict> verdicts, int tests, bool isStrict = false) =>
        verdicts.Any(one => one.IsRed || (isStrict && one.Outcome is Outcome.NotSearched or Outcome.Incomplete))
            ? ExitCodes.Broken
        : verdicts.Count(static one => one.Outcome != Outcome.Stopped) < tests ? ExitCodes.Stopped
        : verdicts.Any(static one => one.Outcome == Outcome.Unfinished) ? ExitCodes.Unusable
        : ExitCodes.Held;

    /// <summary>Saves the schedule of a test's failure in the folder <c>failures</c>, in place of any other.</summary>
    /// <returns>The full path of the file.</returns>
    public static string SaveSchedule(string test, string schedule) => Save(test, "schedule.json", schedule);

    private static (string Schedule, string Page) Save(ControlledFailure failure, string test) =>
        (SaveSchedule(test, failure.Schedule), Save(test, "html", failure.Found.Page));

    private static string Save(string test, string kind, string text)
    {
        var folder = Directory.CreateDirectory("failures").FullName;
        var path = Path.Combine(folder, $"{TestSettings.FileNameOf(test)}.{kind}");
        Termination.WriteFile(path, text);
        return path;
    }
}
