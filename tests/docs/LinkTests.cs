using System.Text.RegularExpressions;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>Links in the docs have a target, and the files that they name exist.</summary>
public sealed partial class LinkTests
{
    private const int MaxReadmeBytes = 8192;

    private static readonly string[] Files = [.. Sources.Paths()];

    private static readonly HashSet<string> FileNames = [.. Files.Select(path => Path.GetFileName(path))];

    private static readonly HashSet<string> Tops = [.. Files.Select(path => path.Split('/')[0])];

    [Fact]
    public void Every_link_leads_to_a_file_or_a_heading()
    {
        var files = MarkdownFile.All();
        Assert.Contains(files, file => file.Path == "README.md");
        Assert.Contains(files, file => file.Path == "docs/server/operations.md");
        var broken = files.SelectMany(file => Broken(file).Select(link => $"{file.Path}: {link}")).ToArray();
        Assert.True(broken.Length == 0, string.Join('\n', broken));
    }

    [Fact]
    public void Every_file_named_in_the_docs_exists()
    {
        var missing = MarkdownFile.All().Where(file => file.Path != "CHANGELOG.md")
            .SelectMany(file => Missing(file).Select(name => $"{file.Path}: {name}")).ToArray();
        Assert.True(missing.Length == 0, string.Join('\n', missing));
    }

    [Fact]
    public void The_index_links_to_every_page_of_the_manual()
    {
        var linked = MarkdownFile.Read("docs/README.md").Links.Select(link => link.Split('#')[0]);

        var pages = Directory.GetDirectories(Path.Combine(Repository.Root, "docs"))
            .SelectMany(section => Directory.GetFiles(section, "*.md")
                .Select(page => $"{Path.GetFileName(section)}/{Path.GetFileName(page)}"))
            .ToList();

        Assert.Contains("guides/watch.md", pages);
        Assert.Empty(pages.Except(linked));
    }

    [Fact]
    public void The_readme_is_at_most_8_KB() =>
        Assert.InRange(new FileInfo(Path.Combine(Repository.Root, "README.md")).Length, 1, MaxReadmeBytes);

    [Theory]
    [InlineData("[a](docs/nowhere.md)", "docs/nowhere.md")]
    [InlineData("[a](README.md#no-such-heading)", "README.md#no-such-heading")]
    [InlineData("# One\n\n[a](#two)", "#two")]
    [InlineData("| a |\n| - |\n| [b](nowhere) |", "nowhere")]
    [InlineData("[a][b]\n\n[b]: nowhere.md", "nowhere.md")]
    [InlineData("![a](docs/nowhere.png)", "docs/nowhere.png")]
    public void A_broken_link_is_detected(string text, string link) =>
        Assert.Equal([link], Broken(new MarkdownFile("x.md", text)));

    [Theory]
    [InlineData("# Backup and restore\n\n[a](#backup-and-restore)")]
    [InlineData("[a](LICENSE) [b](docs/server/operations.md#exit-codes) [c](https://etcd.io/docs)")]
    public void A_valid_link_is_accepted(string text) => Assert.Empty(Broken(new MarkdownFile("x.md", text)));

    [Theory]
    [InlineData("`impl/core/Nowhere.cs`", "impl/core/Nowhere.cs")]
    [InlineData("`Nowhere.cs`", "Nowhere.cs")]
    [InlineData("`docs/nowhere`", "docs/nowhere")]
    public void A_missing_file_is_detected(string text, string name) =>
        Assert.Equal([name], Missing(new MarkdownFile("x.md", text)));

    [Fact]
    public void Existing_files_and_patterns_are_accepted() =>
        Assert.Empty(Missing(new MarkdownFile(
            "x.md", "`impl/core`, `Lessor.cs`, `impl/core/*.cs`, `put/get`, `docs/{a,b}.md`")));

    private static IEnumerable<string> Broken(MarkdownFile file)
    {
        var folder = Path.Combine(Repository.Root, Path.GetDirectoryName(file.Path) ?? "");
        foreach (var link in file.Links.Where(link => !link.Contains("://", StringComparison.Ordinal)))
        {
            var (path, anchor) = link.Split('#') switch
            {
                [var place] => (place, null),
                [var place, var heading] => (place, heading),
                _ => ("", link),
            };
            var target = Path.GetFullPath(Path.Combine(folder, path));
            var isThere = path.Length == 0 || File.Exists(target) || Directory.Exists(target);
            var isRead = path.Length == 0 ? file
                : isThere && path.EndsWith(".md", StringComparison.Ordinal)
                    ? MarkdownFile.Read(Repository.Relative(target))
                    : null;
            if (!isThere || (anchor is not null && isRead?.Anchors.Contains(anchor, StringComparer.Ordinal) != true))
            {
                yield return link;
            }
        }
    }

    /// <summary>
    /// Paths that begin with a folder of the repository, and names of C# files, within backticks. Patterns with
    /// wildcards or alternatives are ignored.
    /// </summary>
    private static IEnumerable<string> Missing(MarkdownFile file) => file.Code
        .Where(code => PathName().IsMatch(code))
        .Where(code => code.Contains('/', StringComparison.Ordinal)
            ? Tops.Contains(code.Split('/')[0]) && !Exists(code)
            : code.EndsWith(".cs", StringComparison.Ordinal) && !FileNames.Contains(code));

    private static bool Exists(string path) =>
        File.Exists(Path.Combine(Repository.Root, path)) || Directory.Exists(Path.Combine(Repository.Root, path));

    [GeneratedRegex(@"^[\w./-]+$")]
    private static partial Regex PathName();
}
