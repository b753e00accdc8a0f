using System.Text.RegularExpressions;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>
/// Real clocks, thread pools, sockets, files and random sources are used only in the folders that implement a seam.
/// </summary>
public sealed partial class SeamTests
{
    private static readonly string[] Deterministic =
    [
        "model", "impl/seams", "impl/core", "impl/raft", "impl/storage", "impl/client", "impl/server",
        "sim", "sim/simulation", "sim/harness",
    ];

    private static readonly string[] Exempt =
    [
        "impl/server/Hosting", "impl/client/Hosting", "impl/storage/Hosting", "impl/seams/Hosting", "impl/cli",
        "sim/cli",
        "sim/audit/Files", "sim/audit/Hosting", "sim/audit/Rounds",
        "sim/audit/Servers", "sim/audit/Wires",
        "sim/mutants/compiler", "sim/simulation/Framework", "sim/simulation/Control", "sim/adapters/xunit", "sim/adapters/mstest",
        "sim/simulation/Testing/Hosting", "sim/simulation/Engine/Network/Grpc",
    ];

    [Fact]
    public void Every_deterministic_project_enables_the_banned_API_analyzer()
    {
        foreach (var folder in Deterministic)
        {
            var project = Assert.Single(Directory.GetFiles(Path.Combine(Repository.Root, folder), "*.csproj"));
            Assert.Contains(
                "<DeterministicCode>true</DeterministicCode>", File.ReadAllText(project), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Only_the_listed_folders_are_exempt_from_the_ban()
    {
        var text = File.ReadAllText(Path.Combine(Repository.Root, ".editorconfig"));
        var exempt = ExemptSection().Matches(text).Select(match => match.Groups["folder"].Value).ToArray();
        Assert.Equal(Exempt, exempt);
    }

    [Fact]
    public void No_pragma_or_attribute_disables_the_ban()
    {
        var cheats = Sources.All()
            .Where(source => source.Text.Contains("RS0030", StringComparison.Ordinal)
                && !source.Path.EndsWith("SeamTests.cs"))
            .Select(source => source.Path);
        Assert.Empty(cheats);
    }

    /// <summary>This also searches the source text, in case the analyzer doesn't run.</summary>
    [Fact]
    public void Deterministic_code_contains_no_banned_names()
    {
        var found = Sources.All()
            .Where(
                source => Deterministic.Any(folder => source.Path.StartsWith(folder + "/", StringComparison.Ordinal)))
            .Where(source => !Exempt.Any(folder => source.Path.StartsWith(folder + "/", StringComparison.Ordinal)))
            .SelectMany(source => Banned(source.Text).Select(name => $"{source.Path}: {name}"));
        Assert.Empty(found);
    }

    [Theory]
    [InlineData("var t = DateTime.UtcNow;")]
    [InlineData("await Task.Run(() => 1);")]
    [InlineData("var r = new Random();")]
    [InlineData("await work.ConfigureAwait(false);")]
    [InlineData("var id = Guid.NewGuid();")]
    [InlineData("Console.WriteLine(1);")]
    public void A_banned_name_is_detected(string code) => Assert.NotEmpty(Banned(code));

    private static IEnumerable<string> Banned(string text) =>
        BannedName().Matches(Comment().Replace(text, "")).Select(match => match.Value);

    [GeneratedRegex(
        @"\b(DateTime\.(Now|UtcNow)|Stopwatch\.|new Random\b|Random\.Shared|Guid\.NewGuid|Task\.Run\("
        + @"|\.ConfigureAwait\(|Environment\.TickCount|Thread\.Sleep|ThreadPool\."
        + @"|TimeProvider\.System\b|Console\.(Write|Read|Error|Out))")]
    private static partial Regex BannedName();

    [GeneratedRegex(@"//[^\n]*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\[(?<folder>[\w/]+)/\*\*\.cs\]\ndotnet_diagnostic\.RS0030\.severity = none")]
    private static partial Regex ExemptSection();
}
