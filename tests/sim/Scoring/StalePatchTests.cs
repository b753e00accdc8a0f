using Vigil.Sim.Mutants;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Scoring;

/// <summary>Patches of seeded bugs follow their lines, and a stale patch does not fail the build.</summary>
[Trait("Category", "Slow")]
public sealed class StalePatchTests : IDisposable
{
    private const string Source = """
        class Counter
        {
            int step = 1;

            int Next(int current)
            {
                var following = current + 1;
                return following;
            }
        }

        """;

    private const string Patch = """
        The counter skips.

        --- a/impl/seams/Counter.cs
        +++ b/impl/seams/Counter.cs
        @@ -6,3 +6,3 @@
             {
        -        var following = current + 1;
        +        var following = current + 2 * step;
                 return following;

        """;

    private readonly TemporaryFolder _root = new();

    [Fact]
    public void No_patch_of_the_repository_is_stale()
    {
        var stale = File.ReadAllText(Path.Combine(BugsFolder.Get(Clone.OfThisProgram), BugBuild.StaleFileName));
        Assert.True(stale.Length == 0, stale);
    }

    [Theory]
    [InlineData("Counter.cs", "return following;", "return checked(following);")]
    [InlineData("Counter.cs", "    ", "\t")]
    [InlineData("Numbers/Renamed.cs", "step = 1", "step = 3")]
    public void A_patch_whose_lines_moved_is_usable_and_can_be_refreshed(string file, string before, string after)
    {
        var source = Source.Replace(before, after, StringComparison.Ordinal);
        var patches = Read(file, source);
        Assert.Empty(patches.Stale);
        Assert.Single(patches.Usable);

        Assert.Equal(["Skip"], patches.Refresh());

        var refreshed = new PatchSet(_root.Path, [SourceProject.Seams]);
        Assert.Empty(refreshed.Refresh());
        var patch = Assert.Single(refreshed.Usable);
        Assert.StartsWith("The counter skips.", patch.Header, StringComparison.Ordinal);
        Assert.Equal(
            source.Replace("+ 1", "+ 2 * step", StringComparison.Ordinal),
            UnifiedDiff.Apply(patch.Files[$"impl/seams/{file}"], source.ReplaceLineEndings("\n")),
            ignoreLineEndingDifferences: true,
            ignoreAllWhiteSpace: true);
    }

    [Fact]
    public void Line_endings_do_not_make_a_patch_stale() =>
        Assert.Single(Read("Counter.cs", Source.ReplaceLineEndings("\r\n")).Usable);

    [Fact]
    public void A_patch_that_fits_two_places_is_not_moved_to_either() =>
        Assert.Empty(Read("Counter.cs", Source + Source).Usable);

    [Theory]
    [InlineData("current + 1", "current + step", "missing or ambiguous")]
    [InlineData("int step", "int increment", "does not compile")]
    public void The_build_leaves_out_only_the_stale_patch(string before, string after, string cause)
    {
        _root.Write(
            "sim/mutants/patches/Zero.patch",
            "--- a/impl/seams/Counter.cs\n+++ b/impl/seams/Counter.cs\n@@ @@\n"
                + "-        return following;\n+return 0;\n");
        var patches = Read("Counter.cs", Source.Replace(before, after, StringComparison.Ordinal));

        new BugBuild(patches, _root.Path).Make([SourceProject.Seams], Assemblies.For(AppContext.BaseDirectory));

        Assert.Equal("Zero", Assert.Single(patches.Usable).Name);
        var stale = Assert.Single(File.ReadAllLines(Path.Combine(_root.Path, BugBuild.StaleFileName)));
        Assert.Matches($"^Skip.patch: .*{cause}", stale);
        Assert.Empty(patches.Refresh());
    }

    public void Dispose() => _root.Dispose();

    private PatchSet Read(string file, string source)
    {
        _root.Write($"impl/seams/{file}", source);
        _root.Write("sim/mutants/patches/Skip.patch", Patch);
        return new PatchSet(_root.Path, [SourceProject.Seams]);
    }
}
