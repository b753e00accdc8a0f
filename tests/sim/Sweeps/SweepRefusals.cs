using System.Text;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Sweeps;

/// <summary>
/// Invalid sweeps are refused with the cause and its location, and existing files are left unchanged.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SweepRefusals : IDisposable
{
    private static readonly string[] What = ["-n", "6"];
    private readonly SweepScratch _scratch = new();

    public SweepRefusals()
    {
        // Written without starting processes, to save time; the build fingerprint is the same, since they run these
        // assemblies.
        var plan = new SweepPlan(1, 6, Strategy.Random, "", BuildFingerprint.OfThisBuild());
        Directory.CreateDirectory(_scratch.Folder);
        foreach (var shard in new[] { new Shard(1, 2), new Shard(2, 2) })
        {
            var part = new ShardResult(plan, shard, new SweepTotals());
            ShardSweep.Run(part, SweepScratch.Unsaved, () => true, CancellationToken.None);
            File.WriteAllBytes(_scratch.PathOf(shard.FileName), SweepFile.Write(part));
        }
    }

    /// <summary>A text in the file of shard 2, its replacement, and the resulting error.</summary>
    public static TheoryData<string, string, string> Damages => new()
    {
        { "\"format\": 1", "\"format\": 2", "Use the build that wrote the file" },
        { "\"vigil-sweep\"", "\"vigil-schedule\"", "not a shard" },
        { "\"counts\"", "\"count\"", "not valid JSON, or a required value is missing" },
        { "\"complete\": true", "\"complete\": false", "complete" },
        { "\"complete\": true", "\"complete\": null", "a required value is missing" },
        { "\"index\": 2", "\"index\": 1", "first seed does not match" },
        { "\"index\": 2", "\"index\": 3", "shard number is invalid" },
        { "\"executions\": 3,", "\"executions\": 2,", "inconsistent" },
        { "\"reach\": 0", "\"reach\": 7", "numbers for PCT are invalid" },
        { "\"pct\": {\n      \"executions\": 0", "\"pct\": {\n      \"executions\": -1",
            "numbers for PCT are invalid" },
        { "\"strategy\": \"Random\"", "\"strategy\": \"0\"", "knows no strategy '0'" },
        { "\"Reset\"", "\"Upset\"", "knows no coverage point 'Upset'" },
        { "}", "", "not valid JSON" },
    };

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [MemberData(nameof(Damages))]
    [Trait("Category", "Long")]
    public void A_damaged_shard_is_refused_by_sweep_and_merge(string what, string by, string reason)
    {
        var file = _scratch.PathOf("shard-2-of-2.json");
        var text = File.ReadAllText(file);
        var at = text.IndexOf(what, StringComparison.Ordinal);
        File.WriteAllText(file, text[..at] + by + text[(at + what.Length)..]);
        AssertRefused([reason, file], "merge", _scratch.Folder);
        AssertRefused([reason, file], _scratch.Sweep("2/2", What));
    }

    [Fact]
    public void A_truncated_shard_file_is_refused()
    {
        var whole = File.ReadAllBytes(_scratch.PathOf("shard-2-of-2.json"));
        for (var length = 0; length < whole.Length - 2; length++)
        {
            Assert.Throws<SweepFormatException>(() => SweepFile.Read(whole.AsMemory(0, length)));
        }
    }

    [Fact]
    public void A_shard_file_under_another_name_is_refused()
    {
        File.Copy(_scratch.PathOf("shard-1-of-2.json"), _scratch.PathOf("shard-2-of-2.json"), overwrite: true);
        AssertRefused(["shard-2-of-2.json", "contains shard 1/2"], "merge", _scratch.Folder);
    }

    [Fact]
    public void A_missing_shard_is_named()
    {
        File.Delete(_scratch.PathOf("shard-1-of-2.json"));
        AssertRefused(["1 of 2 shards are missing: 1/2"], "merge", _scratch.Folder);
        Assert.Contains("\"executions\": 3,", _scratch.Merge("--partial"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_partial_shard_is_named()
    {
        var part = SweepFile.Read(File.ReadAllBytes(_scratch.PathOf("shard-2-of-2.json")));
        var begun = new ShardResult(part.Plan, part.Shard, new SweepTotals());
        File.WriteAllBytes(_scratch.PathOf("shard-2-of-2.json"), SweepFile.Write(begun));
        AssertRefused(["shard-2-of-2.json is partial: 0 of its 3"], "merge", _scratch.Folder);
        Assert.Contains("\"complete\": false", _scratch.Merge("--partial"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("first seed is 0x1, not 0x2", "-n", "6", "--seed", "2")]
    [InlineData("6 executions, not 7", "-n", "7")]
    [InlineData("strategy is Random, not CoyoteRandom", "-n", "6", "--strategy", "CoyoteRandom")]
    [InlineData("simulates one server in memory, not clusters of 3 or 5 members", "-n", "6", "--members", "3", "5")]
    [InlineData("seeded bug is none, not StaleRange", "-n", "6", "--mutant", "StaleRange")]
    [Trait("Category", "Long")]
    public void A_different_sweep_in_the_same_folder_is_refused(string reason, params string[] what)
    {
        AssertRefused([reason, _scratch.Folder], _scratch.Sweep("1/2", what));
        File.Delete(_scratch.PathOf("shard-2-of-2.json"));
        AssertRefused([reason, _scratch.Folder], _scratch.Sweep("2/2", what));
    }

    [Fact]
    public void The_same_sweep_with_another_number_of_shards_is_refused() =>
        AssertRefused(["one of 2 shards, not 3"], _scratch.Sweep("3/3", What));

    [Fact]
    public void Shards_of_different_sweeps_are_not_merged()
    {
        Rewrite(plan => plan with { FirstSeed = 2 });
        AssertRefused(
            ["shard-2-of-2.json belongs to another sweep than shard-1-of-2.json: its first seed is 0x2, not 0x1"],
            "merge",
            _scratch.Folder);
    }

    [Fact]
    public void Shards_of_different_builds_are_not_merged_or_resumed()
    {
        Rewrite(
            plan => plan with { Build = new(plan.Build) { ["Vigil.Core"] = "00000000-0000-0000-0000-000000000000" } });
        AssertRefused(["another build, which differs in Vigil.Core"], "merge", _scratch.Folder);
        AssertRefused(["another build, which differs in Vigil.Core"], _scratch.Sweep("2/2", What));
    }

    [Fact]
    public void Shards_of_different_shard_counts_are_not_merged()
    {
        File.Copy(_scratch.PathOf("shard-1-of-2.json"), _scratch.PathOf("shard-1-of-3.json"));
        AssertRefused(["shard-1-of-2.json and shard-1-of-3.json"], "merge", _scratch.Folder);
    }

    [Fact]
    public void A_merged_result_overwrites_only_a_merged_result() =>
        AssertRefused(
            ["is not a merged sweep", "left unchanged"],
            "merge", _scratch.Folder, "--out", _scratch.PathOf("shard-1-of-2.json"));

    [Fact]
    public void A_folder_without_shards_is_refused()
    {
        AssertRefused(["can't be merged"], "merge", _scratch.PathOf("nowhere"));
        AssertRefused(["contains no shards"], "merge", Path.GetDirectoryName(_scratch.Folder) ?? "");
    }

    [Theory]
    [InlineData("--shard", "0/4")]
    [InlineData("--shard", "5/4")]
    [InlineData("--shard", "x/y")]
    [InlineData("--seed", "xyz")]
    [InlineData("--mutant", "NoSuchMutant")]
    [InlineData("--members", "10")]
    [InlineData("--executions", "0")]
    public void An_invalid_sweep_argument_is_named(string flag, string value) =>
        AssertRefused([flag], "sweep", "--out", _scratch.Folder, flag, value);

    private void AssertRefused(string[] reasons, params string[] arguments)
    {
        var before = _scratch.Files;
        var (exitCode, output, errors) = SimProcessRun.Run(arguments);
        Assert.True(exitCode == 2, output + errors);
        Assert.All(reasons, reason => Assert.Contains(reason, errors, StringComparison.Ordinal));
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
        Assert.Equal(before, _scratch.Files);
    }

    private void Rewrite(Func<SweepPlan, SweepPlan> change)
    {
        var file = _scratch.PathOf("shard-2-of-2.json");
        var part = SweepFile.Read(File.ReadAllBytes(file));
        File.WriteAllText(file, Encoding.UTF8.GetString(SweepFile.Write(part with { Plan = change(part.Plan) })));
    }
}
