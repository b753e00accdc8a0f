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

    private sealed class TestCase : XunitTestCase
    {
        [Obsolete("For xunit's deserializer.")]
        public TestCase()
        {
        }

        public TestCase(IMessageSink diagnostics, ITestFrameworkDiscoveryOptions options, ITestMethod method)
            : base(diagnostics, options.MethodDisplayOrDefault(), options.MethodDisplayOptionsOrDefault(), method)
        {
        }

        public override Task<RunSummary> RunAsync(
            IMessageSink diagnosticMessageSink,
            IMessageBus messageBus,
            object[] constructorArguments,
            ExceptionAggregator aggregator,
            CancellationTokenSource cancellationTokenSource) =>
            new CaseRunner(this, constructorArguments, messageBus, aggregator, cancellationTokenSource).RunAsync();
    }

    private sealed class CaseRunner(
        TestCase test, object[] arguments, IMessageBus bus, ExceptionAggregator errors, CancellationTokenSource stop)
        : TestCaseRunner<TestCase>(test, bus, errors, stop)
    {
        protected override Task<RunSummary> RunTestAsync() =>
            new PropertyRunner(TestCase, arguments, MessageBus, new(Aggregator), CancellationTokenSource).RunAsync();
    }

    private sealed class PropertyRunner(
        TestCase test, object[] arguments, IMessageBus bus, ExceptionAggregator errors, CancellationTokenSource stop)
        : TestRunner<TestCase>(
            new XunitTest(test, test.DisplayName),
            bus,
            test.TestMethod.TestClass.Class.ToRuntimeType(),
            arguments,
            test.Method.ToRuntimeMethod(),
            testMethodArguments: [],
            test.SkipReason,
            errors,
            stop)
    {
        protected override async Task<Tuple<decimal, string>> InvokeTestAsync(ExceptionAggregator aggregator)
        {
            var log = new TestOutputHelper();
            log.Initialize(MessageBus, Test);
            var timer = new ExecutionTimer();
            await aggregator.RunAsync(() => timer.AggregateAsync(() => RunPropertyAsync(log, aggregator)));
            var output = log.Output;
            log.Uninitialize();
            return Tuple.Create(timer.Total, output);
        }

        private async Task RunPropertyAsync(TestOutputHelper log, ExceptionAggregator aggregator)
        {
            var withLog = Array.ConvertAll(
                ConstructorArguments, value => value is TestOutputHelper or Func<TestOutputHelper> ? log : value);
            var (output, failure) = await SeededPropertyAttribute.Of(TestMethod).RunAsync(TestMethod, withLog, log);
            if (output.Length > 0)
            {
                log.WriteLine(output.TrimEnd());
            }

            if (failure is not null)
            {
                aggregator.Add(new SeededPropertyException($"\n{failure}"));
            }
        }
    }
}
