using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Sim.Adapters;

/// <summary>An xunit 2 test that creates its own instances and arguments. Several adapters compile this file.</summary>
internal abstract class PropertyTestCaseBase : XunitTestCase
{
    [Obsolete("For xunit's deserializer.")]
    protected PropertyTestCaseBase()
    {
    }

    protected PropertyTestCaseBase(IMessageSink diagnostics, ITestFrameworkDiscoveryOptions options, ITestMethod method)
        : base(diagnostics, options.MethodDisplayOrDefault(), options.MethodDisplayOptionsOrDefault(), method)
    {
    }

    /// <inheritdoc/>
    public override Task<RunSummary> RunAsync(
        IMessageSink diagnosticMessageSink,
        IMessageBus messageBus,
        object[] constructorArguments,
        ExceptionAggregator aggregator,
        CancellationTokenSource cancellationTokenSource) =>
        new CaseRunner(this, constructorArguments, messageBus, aggregator, cancellationTokenSource).RunAsync();

    /// <summary>Checks the property. An exception that is thrown or added to the errors fails the test.</summary>
    protected abstract Task RunPropertyAsync(
        MethodInfo method, object[] constructorArguments, TestOutputHelper log, ExceptionAggregator errors);

    private sealed class CaseRunner(
        PropertyTestCaseBase test,
        object[] arguments,
        IMessageBus bus,
        ExceptionAggregator errors,
        CancellationTokenSource stop)
        : TestCaseRunner<PropertyTestCaseBase>(test, bus, errors, stop)
    {
        protected override Task<RunSummary> RunTestAsync() =>
            new PropertyRunner(TestCase, arguments, MessageBus, new(Aggregator), CancellationTokenSource).RunAsync();
    }

    private sealed class PropertyRunner(
        PropertyTestCaseBase test,
        object[] arguments,
        IMessageBus bus,
        ExceptionAggregator errors,
        CancellationTokenSource stop)
        : TestRunner<PropertyTestCaseBase>(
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
            var withLog = Array.ConvertAll(
                ConstructorArguments, value => value is TestOutputHelper or Func<TestOutputHelper> ? log : value);
            var entered = new Stack<BeforeAfterTestAttribute>();
            await aggregator.RunAsync(() => timer.AggregateAsync(() =>
            {
                foreach (var attribute in FindBeforeAfterAttributes())
                {
                    attribute.Before(TestMethod);
                    entered.Push(attribute);
                }

                return WithinTimeoutAsync(() => TestCase.RunPropertyAsync(TestMethod, withLog, log, aggregator));
            }));
            foreach (var attribute in entered)
            {
                aggregator.Run(() => attribute.After(TestMethod));
            }

            var output = log.Output;
            log.Uninitialize();
            return Tuple.Create(timer.Total, output);
        }

        /// <summary>Lists the attributes that surround all executions of the property, in the order of xunit.</summary>
        private IEnumerable<BeforeAfterTestAttribute> FindBeforeAfterAttributes()
        {
            var collection = TestCase.TestMethod.TestClass.TestCollection.CollectionDefinition?.ToRuntimeType();
            ICustomAttributeProvider?[] scopes = [collection, TestClass, TestMethod, TestClass.Assembly];
            return scopes
                .SelectMany(static scope => scope?.GetCustomAttributes(typeof(BeforeAfterTestAttribute), true) ?? [])
                .Cast<BeforeAfterTestAttribute>();
        }

        /// <summary>Fails after the test's timeout. As in xunit, the abandoned test isn't stopped.</summary>
        private async Task WithinTimeoutAsync(Func<Task> run)
        {
            if (TestCase.Timeout <= 0)
            {
                await run();
                return;
            }

            var running = Task.Run(run);
            if (await Task.WhenAny(running, Task.Delay(TestCase.Timeout)) != running)
            {
                throw new TestTimeoutException(TestCase.Timeout);
            }

            await running;
        }
    }
}
