using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Tests.Support;

/// <summary>Makes the test case of a <see cref="SeededPropertyAttribute"/>.</summary>
/// <param name="diagnostics">Receives xunit's diagnostic messages.</param>
public sealed class SeededPropertyDiscoverer(IMessageSink diagnostics) : IXunitTestCaseDiscoverer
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

        public override async Task<RunSummary> RunAsync(
            IMessageSink diagnosticMessageSink,
            IMessageBus messageBus,
            object[] constructorArguments,
            ExceptionAggregator aggregator,
            CancellationTokenSource cancellationTokenSource)
        {
            var (test, timer) = (new XunitTest(this, DisplayName), new ExecutionTimer());
            messageBus.QueueMessage(new TestCaseStarting(this));
            messageBus.QueueMessage(new TestStarting(test));
            var (output, failure) = ("", (string?)null);
            var thrown = new ExceptionAggregator(aggregator);
            await thrown.RunAsync(() => timer.AggregateAsync(async () => (output, failure) = await PropertyRun.RunAsync(
                Method.ToRuntimeMethod(), constructorArguments, Budget.Mutant)));
            var exception = thrown.ToException() ?? (failure is null ? null : new XunitException(failure));
            var summary = new RunSummary { Total = 1, Failed = exception is null ? 0 : 1, Time = timer.Total };
            messageBus.QueueMessage(exception is null
                ? new TestPassed(test, timer.Total, output)
                : new TestFailed(test, timer.Total, output, exception));
            messageBus.QueueMessage(new TestFinished(test, timer.Total, output));
            messageBus.QueueMessage(new TestCaseFinished(this, timer.Total, 1, summary.Failed, 0));
            return summary;
        }
    }
}
