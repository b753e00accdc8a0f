using System.Text.RegularExpressions;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>A reader can look up the name of every failure, and finds the sentence that reports print.</summary>
public sealed partial class GuaranteePageTests
{
    private const string Page = "docs/reference/guarantees.md";

    [Fact]
    public void The_page_lists_every_property_of_every_suite()
    {
        var page = Sources.Read(Page);
        var names = SuiteCatalog.All.SelectMany(static suite => suite.Laws).Distinct();

        Assert.All(names, name => Assert.Contains($"| `{name}` |", page, StringComparison.Ordinal));
    }

    /// <summary>The page decides only the section of each property.</summary>
    [Fact]
    public void The_guarantees_of_the_page_are_those_of_the_code()
    {
        var guarantees = Law.All.Select(static law => (law.Name, law.Guarantee))
            .Concat(SuiteProperties.Guarantees.Select(static own => (Name: own.Key, Guarantee: own.Value)))
            .Concat(RaftLaw.All.Select(static law => (law.Name, law.Guarantee)))
            .DistinctBy(static one => one.Name).ToDictionary();
        var generated = Row().Replace(Sources.Read(Page), row => $"| `{row.Groups["name"]}` | "
            + $"{guarantees[row.Groups["name"].Value]} |");
        if (TestVariables.AcceptsTranscripts)
        {
            File.WriteAllText(Path.Combine(Repository.Root, Page), generated);
        }

        Assert.True(
            generated == File.ReadAllText(Path.Combine(Repository.Root, Page)).ReplaceLineEndings("\n"),
            $"{Page} is out of date. Run: dotnet test tests/docs -e VIGIL_ACCEPT_TRANSCRIPTS=1");
    }

    [Fact]
    public void Every_property_of_a_single_suite_has_a_guarantee() => Assert.All(
        SuiteCatalog.All.OfType<TestSuite>().SelectMany(static suite => suite.OwnLaws),
        static name => Assert.Contains(name, SuiteProperties.Guarantees));

    [GeneratedRegex(@"^\| `(?<name>\w+)` \|.*$", RegexOptions.Multiline)]
    private static partial Regex Row();
}
