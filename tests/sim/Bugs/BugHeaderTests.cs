using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Bugs;

/// <summary>The headers that describe the deliberate bugs, and the bugs of etcd among them.</summary>
public sealed class BugHeaderTests
{
    [Theory]
    [InlineData("--- a/file", "1: No Search or Test")]
    [InlineData("Search Server", "3: 'Search Server' is not of the form")]
    [InlineData("Search: Moon", "3: There is no 'Moon' here. Choose one of: Server,")]
    [InlineData("Search: Server", "3: This paragraph has no Laws")]
    [InlineData("Search: Server\nLaws: Unique,\n  Unike", "4: There is no 'Unike'")]
    [InlineData("Search: Server\nScope: Pauses\nLaws: Unique", "4: There is no 'Pauses'")]
    [InlineData("Search: Server\nLaws: Unique\nLaws: Atomic", "5: Laws occurs twice")]
    [InlineData("Search: Locks", "3: This paragraph has no Laws")]
    [InlineData("Search: Locks\nLaws: Recovered", "4: There is no 'Recovered'")]
    [InlineData("Search: Locks\nLaws: Fenced\n\nSearch: Locks\nLaws: Fenced", "6: The bug already has a search")]
    [InlineData("Search: Locks\nLaws: Fenced\n\nEtcd: 1", "6: Etcd may occur once, after a search of Server")]
    public void An_invalid_header_is_refused_with_its_file_and_line(string fields, string error) => Assert.StartsWith(
        $"Bug.patch:{error}",
        Assert.Throws<FormatException>(() => BugHeader.Parse("Bug.patch", $"What is wrong.\n\n{fields}\n")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Each_bug_of_etcd_has_its_own_name_and_a_known_property()
    {
        Assert.Distinct(KnownEtcdBugs.All.Select(bug => bug.Key).Concat(Impossible.All.Select(bug => bug.Key)));
        Assert.All(
            KnownEtcdBugs.All.SelectMany(bug => bug.Mutant.Laws),
            law => Assert.Contains(law, Law.All.Select(one => one.Name)));
    }

    [Fact]
    public void The_docs_state_the_number_of_bugs_of_etcd() => Assert.Contains(
        $"Of the seeded bugs, {KnownEtcdBugs.All.Count()} imitate",
        File.ReadAllText(Path.Combine(Repository.Root, "docs", "results", "detection.md")),
        StringComparison.Ordinal);
}
