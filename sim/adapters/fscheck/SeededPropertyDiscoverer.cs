using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Sim.FsCheck;

/// <summary>Creates the test case of a <see cref="SeededPropertyAttribute"/>.</summary>
/// <param name="diagnostics">Receives xunit's diagnostic messages.</param>
internal sealed class SeededPropertyDiscoverer(IMessageSink diagnostics) : IXunitTestCaseDiscoverer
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
            var attribute = SeededPropertyAttribute.Of(method);
            var (output, failure) = await attribute.RunAsync(method, constructorArguments, log);
            if (output.Length > 0)
            {
                log.WriteLine(output.TrimEnd());
            }

            if (failure is not null)
            {
                errors.Add(new SeededPropertyException($"\n{failure}"));
            }
        }
    }
}
