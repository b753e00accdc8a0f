using System.Text.RegularExpressions;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Cli;

/// <summary>The tests that are known to fail, so that only new failures fail a run.</summary>
internal sealed partial class Baseline
{
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly List<string> _warnings = [];

    /// <summary>Matches the lines of a baseline file to tests.</summary>
    /// <param name="entries">The lines. The name of a theory without arguments stands for all its rows.</param>
    /// <param name="tests">The names of all tests, including tests that this run does not select.</param>
    public Baseline(IEnumerable<(string Text, string Location)> entries, IEnumerable<string> tests)
    {
        var known = tests.SelectMany(static test => new[] { test, MethodOf(test) }).ToHashSet(StringComparer.Ordinal);
        foreach (var (text, location) in entries)
        {
            if (Readings(text).FirstOrDefault(known.Contains) is { } name)
            {
                _names.Add(name);
            }
            else
            {
                var advice = ListFile.EncodingAdvice(text) is [_, ..] encoding
                    ? encoding
                    : " Copy the full name from a result line, or remove the line.";
                _warnings.Add($"{location}: '{text}' matches no test.{advice}");
            }
        }
    }

    /// <summary>A warning for each line that matches no test.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Marks a failure that is listed as known, and a listed test that has passed.</summary>
    public TestVerdict Apply(TestVerdict verdict) => verdict.Result.Test switch
    {
        var test when verdict.IsRed && (_names.Contains(test) || _names.Contains(MethodOf(test))) =>
            verdict with { Outcome = Outcome.Known },
        var test when verdict.Outcome == Outcome.Passed && _names.Contains(test) =>
            verdict with { Message = "the test is in the baseline; remove its entry if the bug was fixed" },
        _ => verdict,
    };

    private static string MethodOf(string test) => test.Split('(')[0];

    /// <summary>The names that a line may mean, longest first. # is part of a name or starts a comment.</summary>
    private static IEnumerable<string> Readings(string line)
    {
        for (var end = line.Length; end > 0; end = line.LastIndexOf('#', end - 1))
        {
            var name = line[..end].TrimEnd();
            yield return name;
            yield return FrameworkSyntax().Replace(name, static match => match.Value[0] switch
            {
                '"' or '\'' => Escape().Replace(match.Value[1..^1], "$1"),
                ',' => ", ",
                _ => "(",
            });
        }
    }

    /// <summary>The quotes and parameter names with which test frameworks print arguments.</summary>
    [GeneratedRegex("""(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])'|(?: ?\(|, ?)(?:\w+: )?)""")]
    private static partial Regex FrameworkSyntax();

    [GeneratedRegex("""\\(["'\\])""")]
    private static partial Regex Escape();
}
