using System.Text.RegularExpressions;
using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary><c>replay --seed</c> needs nothing but the seed that a report prints.</summary>
[Trait("Category", "Slow")]
public sealed partial class SeedReplayTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The name of a file has the hash of its execution. Nothing waits for the shrinking.</summary>
    [Theory]
    [InlineData("run --mutant ResumeFromNow --strategy CoyotePct --seed 5")]
    [InlineData("run --suite Storage --mutant SkipSync")]
    public async Task The_seed_of_a_search_replays_its_failure(string line)
    {
        var (seed, file) = await FindAsync(line.Split(' '));
        Assert.Equal((seed, file), await FindAsync("replay", "--seed", seed));
    }

    [Fact]
    public void A_replay_that_passes_says_what_it_ran()
    {
        var (exitCode, output, _) = Run("replay", "--seed", "7", "--strategy", "Pos");
        Assert.Equal(ExitCodes.Held, exitCode);
        Assert.Equal("0x7:suite=Server:strategy=Pos", SeedLine().Match(output).Groups[1].Value);
    }

    [Fact]
    public void A_fresh_seed_is_printed_and_repeats_the_run()
    {
        var (_, hashes, errors) = Run("run", "--hash", "-n", "2", "--seed", "fresh");
        Assert.Equal($"The fresh seed is {hashes.Split(' ')[0]}.", errors.Trim());
    }

    [Theory]
    [InlineData("replay --seed 0x1:Server", "is not a seed")]
    [InlineData("replay --seed 0x1:test=Some.Test", "has the test Some.Test")]
    [InlineData("replay --seed 0x1:test=Some.Test --strategy Pos", "--strategy has no effect")]
    [InlineData("run --seed 0x1:suite=Server", "Pass it to `replay --seed`")]
    [InlineData("sweep --out parts --shard 1/2 --seed fresh", "need the same seed")]
    public void A_seed_that_does_not_fit_never_passes(string line, string error)
    {
        var (exitCode, _, errors) = Run(line.Split(' '));
        Assert.Equal(ExitCodes.Unusable, exitCode);
        Assert.Contains(error, errors, StringComparison.Ordinal);
    }

    /// <summary>Each replay builds the properties, so this test must not run beside others of the solution.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void The_seed_of_a_property_runs_that_property()
    {
        const string Test = "0x1:test=Vigil.Properties.GapFreeWatches.With_many_streams";
        const string Failing = "0x1:test=Vigil.Properties.GapFreeWatches.Under_Coyote:mutant=ResumeAtProgress";

        var (failed, passed) = (Run("replay", "--seed", Failing), Run("replay", "--seed", Test));

        Assert.Equal((ExitCodes.Broken, Failing), (failed.ExitCode, SeedLine().Match(failed.Output).Groups[1].Value));
        Assert.Equal((ExitCodes.Held, Test), (passed.ExitCode, SeedLine().Match(passed.Output).Groups[1].Value));
        Assert.Equal(ExitCodes.Diverged, Run("replay", "--seed", $"{Test}_that_is_gone").ExitCode);
    }

    [GeneratedRegex(@"^seed +(\S+)", RegexOptions.Multiline)]
    private static partial Regex SeedLine();

    private async Task<(string Seed, string File)> FindAsync(params string[] words)
    {
        using var search = new ChildProcess(SimProcessRun.Of(words).WithWorkingDirectory(_folder.Path));
        return (await search.ReadAsync("          seed"), await search.ReadAsync("saved"));
    }

    private (int ExitCode, string Output, string Errors) Run(params string[] words) =>
        SimProcessRun.Of(words).WithWorkingDirectory(_folder.Path).Run();
}
