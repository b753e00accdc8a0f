using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Sim.Etcd;

/// <summary>Creates the test case of an <see cref="EtcdPropertyAttribute"/>.</summary>
/// <param name="diagnostics">Receives xunit's diagnostic messages.</param>
internal sealed class EtcdPropertyDiscoverer(IMessageSink diagnostics) : IXunitTestCaseDiscoverer
{
    /// <inheritdoc/>
    public IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        [new TestCase(diagnostics, discoveryOptions, testMethod)];

    private sealed class TestCase : Adapters.PropertyTestCaseBase
    {
        [Obsolete("For xunit's deserializer.")]
        public TestCase()
        {
        }

        public TestCase(IMessageSink diagnostics, ITestFrameworkDiscoveryOptions options, ITestMethod method)
            : base(diagnostics, options, method)
        {
        }

        protected override async Task RunPropertyAsync(
            MethodInfo method, object[] constructorArguments, TestOutputHelper log, ExceptionAggregator errors)
        {
            var testClass = TestMethod.TestClass.Class.ToRuntimeType();
            if (await EtcdPropertyRunner.RunAsync(testClass, method, constructorArguments) is { Length: > 0 } summary)
            {
                log.WriteLine(summary);
            }
        }
    }
}
