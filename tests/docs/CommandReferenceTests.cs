using System.Text.RegularExpressions;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>Checks that the reference page of <c>vigil-sim</c> is current and complete.</summary>
public sealed partial class CommandReferenceTests
{
    [Fact]
    public void The_reference_matches_the_code()
    {
        var path = Path.Combine(Repository.Root, CommandReference.PagePath);
        var generated = CommandReference.Generate();
        if (TestVariables.AcceptsTranscripts)
        {
            File.WriteAllText(path, generated);
        }

        var stored = File.ReadAllText(path).ReplaceLineEndings("\n");

        Assert.True(
            stored == generated, $"{CommandReference.PagePath} is out of date. Run: {CommandReference.UpdateCommand}");
    }

    [Fact]
    public void The_reference_lists_every_environment_variable()
    {
        var variables = Sources.All()
            .Where(source => source.Path.Split('/') is ["sim", ..] or ["tests", "support", ..])
            .SelectMany(source => PublicVariable().Matches(source.Text))
            .Select(match => match.Groups["name"].Value)
            .ToHashSet();

        var page = CommandReference.Generate();

        Assert.Contains(TestVariables.Seed, variables);
        Assert.All(variables, variable => Assert.Contains($"| `{variable}` |", page, StringComparison.Ordinal));
    }

    /// <summary>Matches a variable's name, except for the variables that <c>score</c> passes to its workers.</summary>
    [GeneratedRegex("\"(?<name>VIGIL_(?!SCORE_)[A-Z_]+)\"")]
    private static partial Regex PublicVariable();
}
