using System.Text.RegularExpressions;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>The messages in docs/guides/troubleshooting.md are those of the programs.</summary>
public sealed partial class TroubleshootingTests
{
    private static readonly string[] Programs = ["impl", "sim"];

    [Fact]
    public void Every_message_in_the_troubleshooting_page_occurs_in_the_code()
    {
        var messages = File.ReadLines(Path.Combine(Repository.Root, "docs/guides/troubleshooting.md"))
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal))
            .SelectMany(line => Message().Matches(line.Split('|')[1]).Select(match => match.Groups[1].Value)).ToArray();
        Assert.True(messages.Length >= 20, $"The page has messages, and only {messages.Length} were found.");
        var code = string.Join('\n', Programs
            .SelectMany(folder => Directory.GetFiles(
                Path.Combine(Repository.Root, folder), "*.cs", SearchOption.AllDirectories))
            .Select(path => Seam().Replace(File.ReadAllText(path), "")));
        Assert.DoesNotContain(messages, message => !code.Contains(message, StringComparison.Ordinal));
    }

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Message();

    /// <summary>The place where a long text continues on the next line.</summary>
    [GeneratedRegex("""
        "\s*\+\s*\$?"
        """)]
    private static partial Regex Seam();
}
