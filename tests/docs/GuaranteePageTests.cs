using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>A reader can look up the name of every failure.</summary>
public sealed class GuaranteePageTests
{
    [Fact]
    public void The_page_lists_every_property_of_every_suite()
    {
        var page = Sources.Read("docs/reference/guarantees.md");
        var names = SuiteCatalog.All.SelectMany(static suite => suite.Laws).Distinct();

        Assert.All(names, name => Assert.Contains($"| `{name}` |", page, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_property_of_a_single_suite_has_a_guarantee() => Assert.All(
        SuiteCatalog.All.OfType<TestSuite>().SelectMany(static suite => suite.OwnLaws),
        static name => Assert.Contains(name, SuiteProperties.Guarantees));
}
