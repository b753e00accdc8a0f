using Vigil.Cli;
using Vigil.Cli.Commands;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The three parts of the input of <c>vigil txn</c>.</summary>
public sealed class TxnScriptTests
{
    [Fact]
    public void A_request_that_an_extra_empty_line_pushes_out_of_its_part_is_refused()
    {
        var failure = Assert.Throws<CliException>(() => Read("mod(\"a\") = \"0\"\n\n\nput a 1\n\nput a 2\n\n"));
        Assert.Contains("put a 2 follows the third part", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_transaction_may_have_requests_for_its_failure_only() =>
        Assert.Single(Read("mod(\"a\") > \"0\"\n\n\nput a 1\n\n\n").Failure);

    private static Api.TxnRequest Read(string input)
    {
        using var lines = new StringReader(input);
        var terminal = new Terminal(Stream.Null, Stream.Null, TextWriter.Null);
        return new TxnScript(lines, terminal, isInteractive: false).Read();
    }
}
