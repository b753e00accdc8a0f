using Vigil.Cli;
using Vigil.Cli.Commands;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The three parts of the input of <c>vigil txn</c>.</summary>
public sealed class TxnScriptTests
{
    [Theory]
    [InlineData("\n\nput a 1\n\nput a 2\n\n", "put a 2 follows the third part", 5)]
    [InlineData("\nput a 1\n\n\nput a 2\n", "put a 2 follows the third part", 5)]
    [InlineData("\nput a 1\n\nput b 1\n\nput a 2\n", "put a 2 follows the third part", 6)]
    [InlineData("\nput limits {\"cpu\": 2, \"memory\": 512}\n", "enclose all of it in single quotes", 2)]
    [InlineData("\nput a two words\n", "unexpected argument \"words\": put takes only", 2)]
    [InlineData("\nput a \u201ctwo words\u201d\n", "straight quotes", 2)]
    [InlineData("\nget a b c\n", "unexpected argument \"c\"", 2)]
    [InlineData("\nput a \"open\n", "the quote at column 7 isn't closed", 2)]
    [InlineData("\nput 'a'b\n", "the quote at column 5 isn't closed", 2)]
    [InlineData("\nput a \"C:\\dir\"\n", "invalid escape \\d", 2)]
    [InlineData("value(\"a\") = \"\\ud800\"\n", "invalid escape \\ud800", 1)]
    [InlineData("\nput a\nput b 1\n", "put command needs", 2)]
    [InlineData("\ndel a c\n", "add --range", 2)]
    public void Input_that_would_be_lost_is_rejected_with_its_line(string input, string cause, int line)
    {
        var failure = Assert.Throws<CliException>(() => Read(input));
        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.EndsWith($"(line {line})", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'{\"cpu\": 2}'", "{\"cpu\": 2}")]
    [InlineData("{\"cpu\":2}", "{\"cpu\":2}")]
    [InlineData("\"say \\\"hi\\\" in C:\\\\dir\"", "say \"hi\" in C:\\dir")]
    [InlineData("it's", "it's")]
    public void A_value_is_stored_whole(string word, string value) =>
        Assert.Equal(value, Assert.Single(Read($"\nput a {word}\n").Success).RequestPut.Value.ToStringUtf8());

    [Theory]
    [InlineData("put", "a", "b", "surplus")]
    [InlineData("get", "a", "b", "surplus")]
    [InlineData("defrag", "surplus")]
    [InlineData("endpoint", "status", "surplus")]
    [InlineData("member", "list", "surplus")]
    [InlineData("role", "grant-permission", "role", "read", "a", "b", "surplus")]
    [InlineData("role", "revoke-permission", "role", "a", "b", "surplus")]
    public async Task A_surplus_argument_of_a_command_is_rejected(params string[] words)
    {
        var (code, _, errors) = await FlagTests.RunAsync(words);
        Assert.Equal(ExitCodes.BadArguments, code);
        Assert.Contains("unexpected argument \"surplus\"", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\n")]
    [InlineData(" \r\n\r\n")]
    public void Empty_input_is_rejected(string input) =>
        Assert.Equal(ExitCodes.InvalidInput, Assert.Throws<CliException>(() => Read(input)).ExitCode);

    [Theory]
    [InlineData("\n\n\n", 0)]
    [InlineData("mod(\"a\") > \"0\"", 1)]
    public void Three_empty_parts_or_one_line_are_a_transaction(string input, int comparisons) =>
        Assert.Equal(comparisons, Read(input).Compare.Count);

    [Fact]
    public void A_confirmed_range_is_deleted() => Assert.Equal(
        "c", Assert.Single(Read("\ndel a c --range\n").Success).RequestDeleteRange.RangeEnd.ToStringUtf8());

    [Fact]
    public void Text_that_is_not_UTF_8_is_rejected_with_its_line() => Assert.Matches(
        @"not UTF-8 in put b gr\\xfcn.*\(line 3\)",
        Assert.Throws<CliException>(() => Read("\nput a 1\nput b gr\udcfcn\n")).Message);

    [Fact]
    public void A_transaction_may_have_requests_for_its_failure_only() =>
        Assert.Single(Read("mod(\"a\") > \"0\"\n\n\nput a 1\n\n\n").Failure);

    private static Api.TxnRequest Read(string input)
    {
        using var lines = new ByteLines(new MemoryStream(ByteText.ToBytes(input).ToByteArray()));
        var terminal = new Terminal(new MemoryStream("the rest"u8.ToArray()), Stream.Null, TextWriter.Null);
        return new TxnScript(lines, terminal, isInteractive: false).Read();
    }
}
