using Vigil.Cli.Commands;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The compares of <c>vigil txn</c>.</summary>
public sealed class TxnCompareTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("694d77aa9e38260f", 0x694d77aa9e38260f)]
    [InlineData("10", 16)]
    [InlineData("7587862072907867663", 7587862072907867663)]
    public void A_lease_is_hexadecimal_as_it_is_printed_or_decimal_if_it_is_too_long(string text, long id) =>
        Assert.Equal(id, TxnCompare.Parse($"lease(\"k\") = \"{text}\"").Lease);
}
