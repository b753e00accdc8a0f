using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Vigil.Tests.Support;

namespace Vigil.Tests.Docs;

/// <summary>The parts of a Markdown file that can be checked against the repository.</summary>
internal sealed class MarkdownFile
{
    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder()
        .UsePipeTables()
        .UseAutoIdentifiers(AutoIdentifierOptions.GitHub)
        .Build();

    private readonly MarkdownDocument _document;

    /// <param name="path">The path from the root of the repository.</param>
    /// <param name="text">The file's content.</param>
    public MarkdownFile(string path, string text)
    {
        Path = path;
        _document = Markdown.Parse(text, Pipeline);
    }

    /// <summary>The path from the root of the repository.</summary>
    public string Path { get; }

    /// <summary>The targets of its links, as written.</summary>
    public IEnumerable<string> Links =>
        _document.Descendants<LinkInline>().Select(link => link.Url ?? "");

    /// <summary>The anchors of its headings.</summary>
    public IEnumerable<string> Anchors =>
        _document.Descendants<HeadingBlock>().Select(heading => heading.GetAttributes().Id ?? "");

    /// <summary>The texts within backticks.</summary>
    public IEnumerable<string> Code =>
        _document.Descendants<CodeInline>().Select(code => code.Content);

    /// <summary>The fenced blocks, in order.</summary>
    public IEnumerable<Fence> Fences =>
        _document.Descendants<FencedCodeBlock>().Select(block => new Fence(
            block.Info ?? "", Before(block), [.. block.Lines.ToString().Split('\n')]));

    /// <summary>All Markdown files of the repository.</summary>
    public static IReadOnlyList<MarkdownFile> All() =>
    [
        .. Sources.Paths()
            .Where(path => path.EndsWith(".md", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(Read),
    ];

    public static MarkdownFile Read(string path) =>
        new(path, File.ReadAllText(System.IO.Path.Combine(Repository.Root, path)));

    /// <summary>The text of the comment right above a block; null if there is none.</summary>
    private static string? Before(Block block)
    {
        var siblings = block.Parent;
        return siblings?.IndexOf(block) is > 0 and var place
            && siblings[place - 1] is HtmlBlock { Type: HtmlBlockType.Comment } comment
                ? comment.Lines.ToString().Trim()[4..^3].Trim()
                : null;
    }
}

/// <summary>A fenced block.</summary>
/// <param name="Language">The language after the opening fence; may be empty.</param>
/// <param name="Source">The file that the comment above the block names; null without one.</param>
/// <param name="Lines">The lines of the block.</param>
internal sealed record Fence(string Language, string? Source, IReadOnlyList<string> Lines);
