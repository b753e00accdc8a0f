using Vigil.Sim.RaceFinder;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Simulation.Xunit;

/// <summary>Called by xunit for each test with a <see cref="SimulatedAttribute"/>.</summary>
/// <param name="diagnostics">Receives the diagnostic messages of xunit.</param>
internal sealed class SimulatedDiscoverer(IMessageSink diagnostics) : IXunitTestCaseDiscoverer
{
    /// <inheritdoc/>
    public IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute)
    {
        var (display, options) =
            (discoveryOptions.MethodDisplayOrDefault(), discoveryOptions.MethodDisplayOptionsOrDefault());
        var method = testMethod.Method.ToRuntimeMethod();
        return !TestSearch.IsRunning ? [new SimulatedTestCase(diagnostics, display, options, testMethod)]
            : TestCase.TakesWorld(method)
                ? [new XunitTestCase(diagnostics, display, options, testMethod, TestCase.Placeholders(method))]
            : testMethod.Method.GetParameters().Any()
                ? new TheoryDiscoverer(diagnostics).Discover(discoveryOptions, testMethod, factAttribute)
            : new FactDiscoverer(diagnostics).Discover(discoveryOptions, testMethod, factAttribute);
    }
}
