using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>
/// C# code in the docs is compiled: a comment above each block names its source file, which contains the same lines
/// in the same order. A line <c>// …</c> stands for omitted lines.
/// </summary>
public sealed class SnippetTests
{
    private const string Gap = "// …";

    private static readonly string[] Guides =
        ["docs/guides/race-finder.md", "docs/guides/simulated-machines.md", "docs/guides/fast-mode.md"];

    private static readonly string[] Compiled = ["samples/", "properties/", "scenarios/", "sim/", "tests/"];

    [Fact]
    public void Every_snippet_in_the_docs_is_from_a_compiled_source()
    {
        var files = MarkdownFile.All();
        Assert.True(files.Sum(file => file.Fences.Count(IsSnippet)) >= 6, "The docs have snippets.");
        var complaints = files.SelectMany(Complaints).ToArray();
        Assert.True(complaints.Length == 0, string.Join('\n', complaints));
    }

    [Fact]
    public void The_testing_guides_show_the_code_and_output_of_the_samples() => Assert.Equal(
        [
            "samples/simulated/AutosaveTests.cs", "samples/simulated/output.txt", "samples/outbox/OutboxTests.cs",
            "samples/locks/LockTest.cs", "samples/locks/xunit/LockTests.cs", "samples/locks/Program.cs",
            "samples/locks/output.txt",
        ],
        Guides.SelectMany(path => MarkdownFile.Read(path).Fences).Select(fence => fence.Source).OfType<string>());

    [Theory]
    [InlineData("```csharp\nvar store = new WatchableStore();\n```", "names no source")]
    [InlineData("<!-- samples/nowhere.cs -->\n```csharp\nvar x = 1;\n```", "no such file")]
    [InlineData("<!-- impl/core/Bytes.cs -->\n```csharp\nnamespace Vigil.Core;\n```", "is not compiled for a reader")]
    [InlineData("<!-- samples/embedded/Program.cs -->\n```csharp\nvar store = new Store();\n```", "new Store()")]
    [InlineData(
        "<!-- samples/embedded/Program.cs -->\n```csharp\nusing Vigil.Core;\nvar kv = change.Kv;\n```",
        "var kv")]
    public void A_snippet_without_a_matching_source_is_detected(string text, string complaint) =>
        Assert.Contains(complaint, Assert.Single(Complaints(new MarkdownFile("x.md", text))), StringComparison.Ordinal);

    [Fact]
    public void A_snippet_may_omit_lines() => Assert.Empty(Complaints(new MarkdownFile(
        "x.md",
        "<!-- samples/embedded/Program.cs -->\n```csharp\nusing Vigil.Core;\n"
            + "// …\nawait using var store = VigilStore.CreateInMemory();\n```")));

    [Fact]
    public void Every_program_in_a_readme_is_marked_to_be_run() => Assert.Empty(
        from file in MarkdownFile.All()
        where Path.GetFileName(file.Path) == "README.md"
        from fence in file.Fences
        where fence.Lines[0].Split(' ') is ["using", _] && !IsProgram(fence)
        select $"{file.Path}: {fence.Lines[0]}");

    /// <summary>Whether <c>.ci/programs</c> builds and runs the block as it is printed.</summary>
    private static bool IsProgram(Fence fence) => fence.Source?.Split(' ') is ["program:", _, ..];

    private static bool IsSnippet(Fence fence) =>
        !IsProgram(fence) && (fence.Language is "csharp" or "cs" || fence.Source is not null);

    private static IEnumerable<string> Complaints(MarkdownFile file) => file.Fences.Where(IsSnippet)
        .Select(fence => Complaint(fence) is { } complaint ? $"{file.Path}: {complaint}" : null)
        .OfType<string>();

    private static string? Complaint(Fence fence)
    {
        if (fence.Source is not { } source)
        {
            return $"a block that begins with \"{fence.Lines[0]}\" names no source";
        }

        var path = Path.Combine(Repository.Root, source);
        return !Compiled.Any(folder => source.StartsWith(folder, StringComparison.Ordinal))
                ? $"{source} is not compiled for a reader: take one of {string.Join(", ", Compiled)}"
            : !File.Exists(path) ? $"{source}: no such file"
            : FirstMissing(fence.Lines, File.ReadAllLines(path)) is { } line ? $"{source} has not, or not there: {line}"
            : null;
    }

    /// <summary>The first line that doesn't continue where the previous one ended; null if all match.</summary>
    private static string? FirstMissing(IReadOnlyList<string> shown, string[] source)
    {
        var trimmed = source.Select(line => line.Trim()).ToArray();
        var place = 0;
        foreach (var piece in Pieces(shown))
        {
            var longest = Enumerable.Range(place, trimmed.Length - place)
                .Select(start => (Start: start, Length: piece.AsSpan().CommonPrefixLength(trimmed.AsSpan(start))))
                .DefaultIfEmpty()
                .MaxBy(match => match.Length);
            if (longest.Length < piece.Length)
            {
                return piece[longest.Length];
            }

            place = longest.Start + longest.Length;
        }

        return null;
    }

    /// <summary>The parts between omitted lines.</summary>
    private static IEnumerable<string[]> Pieces(IReadOnlyList<string> shown)
    {
        var piece = new List<string>();
        foreach (var line in shown.Select(line => line.Trim()).Append(Gap))
        {
            if (line != Gap)
            {
                piece.Add(line);
                continue;
            }

            yield return [.. piece];
            piece.Clear();
        }
    }
}
