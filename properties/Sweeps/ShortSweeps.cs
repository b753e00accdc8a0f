using Vigil.Properties.Support;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Sweeps;

/// <summary>The default tests run every suite of the catalog. The other folders have the longer sweeps.</summary>
public sealed class ShortSweeps
{
    public static TheoryData<string> Suites => [.. SuiteCatalog.Names];

    [Theory]
    [MemberData(nameof(Suites))]
    public void Every_property_of_the_suite_holds(string name)
    {
        var suite = SuiteCatalog.Find(name)!;
        LawAsserts.Check(Setup.Widest(suite), Math.Max(5, suite.Executions / 30), Strategy.Random);
    }
}
