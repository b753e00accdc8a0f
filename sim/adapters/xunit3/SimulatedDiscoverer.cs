using Vigil.Sim.RaceFinder;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Vigil.Simulation.Xunit3;

/// <summary>Called by xunit for each test with a <see cref="SimulatedAttribute"/>.</summary>
internal sealed class SimulatedDiscoverer : FactDiscoverer
{
    /// <inheritdoc/>
    /// <remarks>All rows of a theory are one test.</remarks>
    public override ValueTask<IReadOnlyCollection<IXunitTestCase>> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, IXunitTestMethod testMethod, IFactAttribute factAttribute) =>
        !TestSearch.IsRunning || TestCase.TakesWorld(testMethod.Method)
            ? new([new SimulatedTestCase((XunitTestCase)CreateTestCase(discoveryOptions, testMethod, factAttribute))])
            : testMethod.Parameters.Count > 0
            ? new TheoryDiscoverer().Discover(discoveryOptions, testMethod, ToTheory(factAttribute))
            : base.Discover(discoveryOptions, testMethod, factAttribute);

    private static TheoryAttribute ToTheory(IFactAttribute fact) => new()
    {
        Explicit = fact.Explicit,
        Skip = fact.Skip,
        SkipExceptions = fact.SkipExceptions,
        SkipType = fact.SkipType,
        SkipUnless = fact.SkipUnless,
        SkipWhen = fact.SkipWhen,
        Timeout = fact.Timeout,
    };
}
