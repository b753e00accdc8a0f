using Vigil.Sim.Cli.Museum;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Mutation.Museum;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Museum;

/// <summary>
/// The catalog of exhibits is complete, and each exhibit is a mutant. <c>MutantLaws</c> checks that every
/// mutant is found within a thousand executions.
/// </summary>
public sealed class CatalogTests
{
    private const int ExhibitsMin = 33;

    /// <summary>
    /// The required exhibits: bugs from etcd's own track record and correctness fixes in its changelogs.
    /// </summary>
    private static readonly string[] Needed =
    [
        "13766", "14370", "14685", "15220", "15247", "15271", "17247", "17507", "17529", "17610", "17780", "18089",
        "18667", "19179", "20221", "20271", "20418", "20655", "20711", "20813", "21385", "9281", "11456", "jetcd",
    ];

    public static TheoryData<string> Keys => [.. Catalog.All.Select(exhibit => exhibit.Key)];

    [Fact]
    public void All_required_exhibits_are_in_the_catalog()
    {
        Assert.InRange(Catalog.All.Count, ExhibitsMin, int.MaxValue);
        Assert.Empty(Needed.Except(Catalog.All.Select(exhibit => exhibit.Key)));
        Assert.Contains(Impossible.All, impossible => impossible.Key == "14571");
    }

    [Fact]
    public void No_exhibit_is_listed_twice()
    {
        string[] keys = [.. Catalog.All.Select(one => one.Key), .. Impossible.All.Select(one => one.Key)];
        Assert.Equal(keys.Length, keys.Distinct().Count());
        Assert.Equal(Catalog.All.Count, Catalog.All.Select(exhibit => exhibit.Mutant).Distinct().Count());
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void Every_exhibit_is_a_known_mutant_with_laws(string key)
    {
        var exhibit = Catalog.Find(key);
        Assert.NotNull(exhibit);
        Assert.Contains(exhibit.Mutant, Mutants.AllNames);
        Assert.NotEqual(default, Mutants.Find(exhibit.Mutant));
        Assert.NotEmpty(exhibit.Laws);
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void The_story_of_an_exhibit_has_three_sentences(string key)
    {
        var exhibit = Catalog.Find(key);
        Assert.NotNull(exhibit);
        Assert.Equal(3, exhibit.Story.Count);
        Assert.All(exhibit.Story, sentence => Assert.Matches(@"^[A-Z].+\.$", sentence));
        Assert.All(exhibit.Story, sentence => Assert.DoesNotMatch(@"\. [A-Z]", sentence));
        Assert.Matches(@"^[a-zA-Z].+[^.]$", exhibit.Title);
        Assert.NotEmpty(exhibit.Versions);
        Assert.True(!int.TryParse(key, out var issue) || exhibit.Issues.Contains(issue), $"{key} names itself.");
    }

    [Fact]
    public void The_docs_list_the_same_exhibits()
    {
        var rows = File.ReadLines(Path.Combine(Repository.Root, "docs", "etcd-bugs.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries)).ToArray();
        Assert.Equal(Catalog.All.Select(exhibit => $"`{exhibit.Key}`"), rows.Select(cells => cells[1]));
        Assert.All(
            Catalog.All.Zip(rows),
            row => Assert.Contains(row.First.Title, row.Second[2], StringComparison.Ordinal));
        Assert.All(
            rows.SelectMany(cells => cells[4].Split(", ")),
            law => Assert.Contains(law, Law.All.Select(one => one.Name)));
    }

    [Fact]
    public void The_list_has_every_exhibit() => Assert.All(
        Catalog.All,
        exhibit => Assert.Contains($"**{exhibit.Key}: ", MuseumList.Write(), StringComparison.Ordinal));

    [Fact]
    public void An_exhibit_can_be_found_by_its_number_with_or_without_a_hash_sign() =>
        Assert.Same(Catalog.Find("15220"), Catalog.Find("#15220"));

    [Fact]
    public void A_scope_is_described_by_its_differences_from_the_default()
    {
        Assert.Equal("one server", ScopeWords.Of(new WorkloadScope()));
        Assert.Equal("clusters of 1, 3, 5", ScopeWords.Of(WorkloadScope.Clusters));
        var pauses = WorkloadScope.OfCluster(3);
        pauses = pauses with { Faults = pauses.Faults with { Kinds = [FaultKind.Pause] }, LivesPercent = 90 };
        Assert.Equal("clusters of 3; faults: Pause; more leases", ScopeWords.Of(pauses));
    }
}
