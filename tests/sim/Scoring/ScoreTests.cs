using Vigil.Sim.Cli;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Scoring;

/// <summary>Which mutation results are stored, reused and counted.</summary>
public sealed class ScoreTests : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("vigil-score-").FullName;
    private readonly ScoreFolder _folder;

    private readonly SourceMutant[] _mutants =
    [
        Mutant(1, "core", "aaaaaaaaaa"), Mutant(2, "core", "bbbbbbbbbb"), Mutant(3, "core", "cccccccccc"),
        Mutant(4, "raft", "dddddddddd"), Mutant(5, "raft", "eeeeeeeeee"),
    ];

    public ScoreTests()
    {
        _folder = new ScoreFolder(_path);
        Directory.CreateDirectory(_folder.Sources);
        File.WriteAllText(_folder.Catalog, ScoreFolder.Text(_mutants));
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);

    [Fact]
    public void Complete_results_are_reused_and_a_truncated_last_line_is_ignored()
    {
        Write(Result(1, TrialVerdict.Killed), Result(2, TrialVerdict.Survived));
        File.AppendAllText(
            _folder.Results, ScoreFolder.LineOf(_folder.Fingerprint, Result(3, TrialVerdict.Killed))[..40]);
        Assert.Equal([1, 2], _folder.ReadResults(_folder.Results).Keys);
    }

    [Fact]
    public void An_invalid_line_before_the_end_is_named()
    {
        File.WriteAllText(_folder.Results, "{\n");
        Write(Result(1, TrialVerdict.Killed));
        var failure = Assert.Throws<InvalidDataException>(() => _folder.ReadResults(_folder.Results));
        Assert.StartsWith($"{_folder.Results}:1 is not a score result", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Results_for_other_sources_are_ignored()
    {
        Write(Result(1, TrialVerdict.Killed));
        File.WriteAllText(_folder.Catalog, ScoreFolder.Text(_mutants[..4]));
        Assert.Empty(_folder.ReadResults(_folder.Results));
    }

    [Fact]
    public void The_reachability_map_is_valid_only_for_its_sources()
    {
        var map = new ReachMap(
            new() { ["Raft"] = new() { [4] = [1, 2] } }, new() { ["Raft"] = 3 });
        _folder.WriteReach(map);
        Assert.Equal([1UL, 2UL], _folder.ReadReach()?.Of(SuiteCatalog.Raft, 4));
        Assert.Empty(_folder.ReadReach()?.Of(SuiteCatalog.Server, 4) ?? [9]);
        File.WriteAllText(_folder.Catalog, ScoreFolder.Text(_mutants[..4]));
        Assert.Null(_folder.ReadReach());
    }

    [Fact]
    public void Concurrency_mutants_are_counted_in_separate_rows()
    {
        SortedDictionary<int, TrialResult> results = new()
        {
            [1] = Result(1, TrialVerdict.Survived),
            [2] = Result(2, TrialVerdict.Killed),
        };
        SourceMutant[] mutants = [_mutants[0], _mutants[1] with { IsConcurrency = true }];

        var table = new ScoreTable(mutants, results, Equivalents.Read(_path)).Write();

        Assert.Contains("| all | 1 | 0 | 0 | 0 | 1 |", table, StringComparison.Ordinal);
        Assert.Contains("| concurrency: core | 1 | 0 | 0 | 1 | 0 |", table, StringComparison.Ordinal);
    }

    [Fact]
    public void The_score_excludes_unreached_and_equivalent_mutants()
    {
        SortedDictionary<int, TrialResult> results = new()
        {
            [1] = Result(1, TrialVerdict.Killed),
            [2] = Result(2, TrialVerdict.Survived) with { UnitTest = "A.Test" },
            [3] = Result(3, TrialVerdict.Survived),
            [4] = Result(4, TrialVerdict.NotReached),
        };
        Directory.CreateDirectory(Path.Combine(_path, "sim", "mutants", "compiler"));
        File.WriteAllText(
            Path.Combine(_path, Equivalents.FileName),
            "# why\n\ncccccccccc | it | is the same\naaaaaaaaaa | it | no\n");
        var table = new ScoreTable(_mutants, results, Equivalents.Read(_path));
        Assert.Equal(
            new ScoreTable.Counts(All: 4, Equivalent: 1, NotReached: 1, Killed: 1, Survived: 1, ByUnitTests: 1),
            table.Of(null));
        Assert.Equal(0.5, table.Of("core").Score);
        Assert.Equal(0, table.Of("raft").Reached);
        Assert.Contains("| all | 4 | 1 | 1 | 1 | 1 | 66.7 % | 50.0 % | 1 |", table.Write(), StringComparison.Ordinal);
        Assert.Contains("; killed by A.Test", table.Write(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(200, 119)]
    [InlineData(1000, 637)]
    public void A_sample_may_fall_below_the_published_score_by_chance(int reached, int least) =>
        Assert.Equal(least, new PublishedScore(700, 1000).LeastOf(reached));

    /// <summary>
    /// Entries for mutants that no longer exist are allowed, so a typing error would otherwise go unnoticed.
    /// </summary>
    [Fact]
    public void Every_listed_equivalent_mutant_has_a_key_and_a_reason()
    {
        var lines = File.ReadAllLines(Path.Combine(Repository.Root, Equivalents.FileName))
            .Where(line => line.Length > 0 && line[0] != '#').Select(line => line.Split('|')[0].Trim()).ToList();
        Assert.NotEmpty(lines);
        Assert.All(lines, key => Assert.Matches("^[0-9a-f]{10}$", key));
        Assert.Equal(lines.Count, lines.Distinct().Count());
        var list = Equivalents.Read(Repository.Root);
        Assert.Equal(lines.Count, list.Count);
        Assert.NotNull(list.ReasonOf(Mutant(1, "core", lines[0])));
        Assert.Null(list.ReasonOf(Mutant(1, "core", "x")));
    }

    private void Write(params IEnumerable<TrialResult> results) => File.AppendAllLines(
        _folder.Results, results.Select(result => ScoreFolder.LineOf(_folder.Fingerprint, result)));

    private static SourceMutant Mutant(int id, string project, string key)
    {
        var name = $"Vigil.{char.ToUpperInvariant(project[0])}{project[1..]}";
        return new SourceMutant(id, key, name, "a.cs", id, 1, "A.B", "relation", "a", "b");
    }

    private static TrialResult Result(int id, TrialVerdict verdict) => new(
        id, "", verdict, verdict == TrialVerdict.Killed ? ["Ordered"] : [], null, "Server", "Random", 1, 1, 0.1);
}
