using System.Text.RegularExpressions;
using Vigil.Cli.Etcd;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary><c>docs/server/flags.md</c>, the flags of <c>serve</c> and those of etcd agree.</summary>
public sealed partial class FlagDocTests
{
    private static readonly string[][] Rows =
    [
        .. File.ReadLines(Path.Combine(Repository.Root, "docs/server/flags.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(line => line.Trim('|', ' ').Split('|')),
    ];

    [Theory]
    [InlineData("3.4", 100)]
    [InlineData("3.5", 120)]
    [InlineData("3.6", 150)]
    public void Every_etcd_flag_is_accepted(string version, int least)
    {
        var flags = File.ReadLines(Path.Combine(Repository.Root, "tests/impl/Cli/etcd-flags.txt"))
            .Select(line => line.Split(' ')).Where(words => words[0] != "#" && words.Contains(version))
            .Select(words => words[0]).ToList();
        Assert.InRange(flags.Count, least, 200);
        var names = ServeReading.Names();
        Assert.DoesNotContain(flags, flag => names.Find(flag) is null);
    }

    [Fact]
    public void The_docs_list_every_flag_once()
    {
        var told = Rows.SelectMany(row => NamesIn(row[0])).Order(StringComparer.Ordinal);
        Assert.Equal(ServeReading.Names().All, told);
    }

    /// <summary>The docs and the errors on stderr use the same words.</summary>
    [Fact]
    public void The_docs_describe_rejected_flags_as_the_program_does()
    {
        foreach (var flag in EtcdFlags.All.Where(flag => flag.IsRefused))
        {
            var row = Assert.Single(Rows, row => NamesIn(row[0]).SequenceEqual(flag.Names.Split(' ')));
            Assert.Equal(flag.Here, row[^1].Replace("`", "", StringComparison.Ordinal).Trim());
        }
    }

    private static IEnumerable<string> NamesIn(string cell) =>
        Names().Matches(cell).Select(match => match.Groups[1].Value);

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Names();
}
