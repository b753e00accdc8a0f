using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>What a shell offers when the user presses Tab, from the scripts that <c>completion</c> writes.</summary>
public sealed class CompletionTests
{
    [Theory]
    [Trait("Category", "Tools")]
    [InlineData("grant", "vigil", "lease", "gr")]
    [InlineData("restore", "vigil", "--endpoints", "a:1", "snapshot", "res")]
    [InlineData("--min-create-rev --min-mod-rev", "vigil", "get", "a", "--min")]
    [InlineData("json", "vigil", "get", "a", "-w", "js")]
    [InlineData("CREATE KEY MODIFY VALUE VERSION", "vigil", "get", "--sort-by", "")]
    [InlineData("bash", "vigil", "completion", "b")]
    [InlineData("", "vigil", "lease", "nothing")]
    public async Task Bash_completes_commands_flags_and_values(string expected, params string[] words)
    {
        var (code, script, _) = await FlagTests.RunAsync("completion", "bash");
        Assert.Equal(0, code);
        var line = string.Join(' ', words.Select(word => $"'{word}'"));
        var ask = $"{script}\nCOMP_WORDS=({line})\nCOMP_CWORD={words.Length - 1}\n_vigil\necho \"${{COMPREPLY[*]}}\"";
        var (_, offered, _) = await (ask | Programs.Of(Tool.PathOf(Tool.Bash), "--norc")).RunAsync();
        Assert.Equal(expected, offered.TrimEnd('\n'));
    }

    [Theory]
    [InlineData("zsh", "'vigil lease') found=('grant:Creates leases' ")]
    [InlineData("fish", "complete -c vigil -n '__vigil_at vigil lease' -f -a grant -d 'Creates leases'")]
    [InlineData("powershell", "'vigil lease' = @('grant|Creates leases', ")]
    public async Task Zsh_fish_and_PowerShell_complete_commands_with_descriptions(string shell, string expected)
    {
        var (code, script, _) = await FlagTests.RunAsync("completion", shell);
        Assert.Equal(0, code);
        Assert.Contains(expected, script, StringComparison.Ordinal);
    }
}
