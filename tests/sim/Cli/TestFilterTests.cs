using Vigil.Sim.Cli;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>The filters of <c>vigil-sim test</c> are those of <c>dotnet test</c>.</summary>
public sealed class TestFilterTests
{
    private static readonly ListedTest[] Tests =
    [
        new("Shop.CacheTests.Get", [new("Category", "Slow")]),
        new("Shop.CacheTests.Set(1, a|b)", []),
        new("Shop.MailTests.Send", [new("Category", "Slow"), new("Category", "Net"), new("Owner", "Ada")]),
    ];

    [Theory]
    [InlineData("", "0 1 2")]
    [InlineData("cache", "0 1")]
    [InlineData("FullyQualifiedName=Shop.CacheTests.Set", "1")]
    [InlineData("FullyQualifiedName!~Cache", "2")]
    [InlineData("Name=get | Name = Send", "0 2")]
    [InlineData("ClassName=Shop.MailTests", "2")]
    [InlineData("Category!=Slow", "1")]
    [InlineData("TestCategory=Net&owner~ad", "2")]
    [InlineData("Name=Set|Category=Slow&Name=Send", "1 2")]
    [InlineData(" ( Name=Set|Category=Slow ) & Name~Se", "1 2")]
    [InlineData(@"Name=Set\(1, a\|b\)", "1")]
    public void A_filter_selects_its_tests(string filter, string places) => Assert.Equal(
        places, string.Join(' ', Tests.Where(TestFilter.Parse(filter)).Select(test => Array.IndexOf(Tests, test))));

    [Theory]
    [InlineData("(Name=Get", ") is expected at character 10")]
    [InlineData("Name=Get&", "a condition such as Name~Cache is expected at character 10")]
    [InlineData("Set(1)", "& or | is expected at character 4")]
    public void An_invalid_filter_is_refused_with_the_place(string filter, string error) => Assert.Contains(
        error, Assert.Throws<FormatException>(() => TestFilter.Parse(filter)).Message, StringComparison.Ordinal);
}
