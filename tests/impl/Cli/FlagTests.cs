using System.Text;
using Vigil.Cli;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Boolean flags take a value only after an equals sign, never from the next argument.</summary>
[Trait("Category", "Slow")]
public sealed class FlagTests
{
    [Theory]
    [InlineData("a\na\nab\nab\n", "get", "a", "--prefix")]
    [InlineData("a\na\nab\nab\n", "get", "a", "--prefix=true")]
    [InlineData("a\na\nab\nab\n", "get", "--prefix=T", "a")]
    [InlineData("a\na\n", "get", "a", "--prefix=false")]
    [InlineData("a\na\n", "get", "--prefix=0", "a")]
    [InlineData("a\na\n", "get", "a", "--prefix", "--prefix=false")]
    [InlineData("a\na\nab\nab\n", "get", "a", "--prefix=false", "--prefix")]
    [InlineData("true\nyes\n", "get", "--keys-only=false", "true")]
    [InlineData("true\n\n", "get", "--keys-only", "true")]
    [InlineData("--prefix=true\ndash\n", "get", "--", "--prefix=true")]
    [InlineData("\\x61\n\\x61\n", "--hex", "get", "a")]
    [InlineData("a\na\n", "--hex=false", "get", "a")]
    [InlineData("get\nword\n", "--write-out", "simple", "get", "get")]
    public async Task A_boolean_flag_takes_its_value_only_after_an_equals_sign(string printed, params string[] words)
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        var data = new[] { ("a", "a"), ("ab", "ab"), ("true", "yes"), ("get", "word"), ("--prefix=true", "dash") };
        foreach (var (key, value) in data)
        {
            Assert.Equal((0, "OK\n", ""), await RunAsync("--endpoints", host.Urls[0], "put", "--", key, value));
        }

        Assert.Equal((0, printed, ""), await RunAsync(["--endpoints", host.Urls[0], .. words]));
    }

    [Fact]
    public async Task An_invalid_boolean_value_is_refused()
    {
        var (code, _, errors) = await RunAsync("get", "a", "--prefix=maybe");
        Assert.Equal((1, "Error: invalid value \"maybe\" for --prefix: specify true or false\n"), (code, errors));
    }

    internal static async Task<(int Code, string Output, string Errors)> RunAsync(params string[] words)
    {
        using var output = new MemoryStream();
        using var errors = new StringWriter { NewLine = "\n" };
        var code = await VigilCommand.RunAsync(words, new Terminal(Stream.Null, output, errors));
        return (code, Encoding.UTF8.GetString(output.ToArray()), errors.ToString());
    }
}
