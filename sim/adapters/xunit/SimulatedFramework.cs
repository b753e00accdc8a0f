using System.Reflection;
using Vigil.Sim.RaceFinder;
using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Simulation.Xunit;

/// <summary>Called by xunit for an assembly with a <see cref="SimulatedAttribute"/>.</summary>
internal sealed class SimulatedFrameworkDiscoverer : ITestFrameworkTypeDiscoverer
{
    /// <inheritdoc/>
    public Type GetTestFrameworkType(IAttributeInfo attribute) =>
        TestSearch.IsRunning ? typeof(XunitTestFramework) : typeof(SimulatedFramework);
}

/// <summary>xunit with one more test for each method: its search.</summary>
/// <param name="messageSink">Receives the diagnostic messages of xunit.</param>
internal sealed class SimulatedFramework(IMessageSink messageSink) : XunitTestFramework(messageSink)
{
    /// <inheritdoc/>
    protected override ITestFrameworkDiscoverer CreateDiscoverer(IAssemblyInfo assemblyInfo) =>
        new Discoverer(assemblyInfo, SourceInformationProvider, DiagnosticMessageSink);

    /// <inheritdoc/>
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override ITestFrameworkDiscoverer CreateDiscoverer() =>
            new Discoverer(AssemblyInfo, SourceInformationProvider, DiagnosticMessageSink);
    }

    private sealed class Discoverer(IAssemblyInfo assembly, ISourceInformationProvider sources, IMessageSink sink)
        : XunitTestFrameworkDiscoverer(assembly, sources, sink)
    {
        protected override bool FindTestsForMethod(
            ITestMethod testMethod,
            bool includeSourceInformation,
            IMessageBus messageBus,
            ITestFrameworkDiscoveryOptions discoveryOptions) =>
            base.FindTestsForMethod(testMethod, includeSourceInformation, messageBus, discoveryOptions)
            && (testMethod.Method.GetCustomAttributes(typeof(FactAttribute)).FirstOrDefault() is not { } fact
                || SimulatedTestCase.IsMarked(testMethod)
                || new SimulatedDiscoverer(DiagnosticMessageSink).Discover(discoveryOptions, testMethod, fact)
                    .All(search => ReportDiscoveredTestCase(search, includeSourceInformation, messageBus)));
    }
}
