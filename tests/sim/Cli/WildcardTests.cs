using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>The commands of the tutorials name schedule files with wildcards.</summary>
public sealed class WildcardTests
{
    [Fact]
    public void Only_patterns_that_match_JSON_files_are_expanded()
    {
        using var folder = new TemporaryFolder();
        var second = folder.Write("b.schedule.json", "");
        var first = folder.Write("a.schedule.json", "");
        string[] others = [Path.Combine(folder.Path, "c*.json"), Path.Combine(folder.Path, "*"), "none/*.json", ""];

        var expanded = Wildcards.Expand([Path.Combine(folder.Path, "*.schedule.json"), .. others]);

        Assert.Equal([first, second, .. others], expanded);
    }
}
