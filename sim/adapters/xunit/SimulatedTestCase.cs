using System.ComponentModel;
using Vigil.Sim.RaceFinder;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Simulation.Xunit;

/// <summary>A test that is searched instead of being run once.</summary>
internal sealed class SimulatedTestCase : XunitTestCase
{
    /// <summary>For deserialization by xunit.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Obsolete("For xunit's deserializer.")]
    public SimulatedTestCase()
    {
    }

    internal SimulatedTestCase(
        IMessageSink diagnostics, TestMethodDisplay display, TestMethodDisplayOptions options, ITestMethod method)
        : base(diagnostics, display, options, method)
    {
    }

    /// <inheritdoc/>
    /// <remarks>xunit 2 must know that a test is skipped before it begins, so the search comes first.</remarks>
    public override async Task<RunSummary> RunAsync(
        IMessageSink diagnosticMessageSink,
        IMessageBus messageBus,
        object[] constructorArguments,
        ExceptionAggregator aggregator,
        CancellationTokenSource cancellationTokenSource)
    {
        var begin = TimeProvider.System.GetTimestamp();
        var search = SkipReason is { Length: > 0 }
            ? Task.FromResult(new TestOutcome(IsSearched: false, SkipReason))
            : TestSearch.RunMarkedAsync(
                TestMethod.TestClass.Class.ToRuntimeType(),
                TestMethod.Method.Name,
                cancellationTokenSource.Token,
                runsUnsearched: IsMarked(TestMethod));
        await Task.WhenAny(search);
        var ended = new EndedSearch(search, TimeProvider.System.GetElapsedTime(begin));
        return await new CaseRunner(this, ended, messageBus, aggregator, cancellationTokenSource).RunAsync();
    }

    /// <summary>Whether a method has the attribute itself, and so no ordinary run beside its search.</summary>
    internal static bool IsMarked(ITestMethod method) =>
        method.Method.GetCustomAttributes(typeof(SimulatedAttribute)).Any();

    /// <inheritdoc/>
    protected override string GetDisplayName(IAttributeInfo factAttribute, string displayName) =>
        IsMarked(TestMethod) ? base.GetDisplayName(factAttribute, displayName) : $"{displayName} (search)";

    /// <inheritdoc/>
    protected override string GetUniqueID() => base.GetUniqueID() + (IsMarked(TestMethod) ? "" : "-search");

    private sealed record EndedSearch(Task<TestOutcome> Outcome, TimeSpan Took)
    {
        public string? SkipReason =>
            Outcome is { IsCompletedSuccessfully: true, Result: { IsSkipped: true, Text: var why } } ? why : null;
    }

    private sealed class CaseRunner(
        IXunitTestCase test,
        EndedSearch search,
        IMessageBus messages,
        ExceptionAggregator aggregator,
        CancellationTokenSource stop)
        : XunitTestCaseRunner(test, test.DisplayName, search.SkipReason, [], [], messages, aggregator, stop)
    {
        protected override XunitTestRunner CreateTestRunner(
            ITest test,
            IMessageBus messageBus,
            Type testClass,
            object[] constructorArguments,
            System.Reflection.MethodInfo testMethod,
            object[] testMethodArguments,
            string skipReason,
            IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes,
            ExceptionAggregator aggregator,
            CancellationTokenSource cancellationTokenSource) =>
            new Runner(
                test, search, messageBus, testClass, testMethod, skipReason, aggregator, cancellationTokenSource);
    }

    private sealed class Runner(
        ITest test,
        EndedSearch search,
        IMessageBus messages,
        Type type,
        System.Reflection.MethodInfo method,
        string skipReason,
        ExceptionAggregator aggregator,
        CancellationTokenSource stop)
        : XunitTestRunner(test, messages, type, [], method, [], skipReason, [], aggregator, stop)
    {
        protected override async Task<Tuple<decimal, string>> InvokeTestAsync(ExceptionAggregator aggregator)
        {
            var output = "";
            await aggregator.RunAsync(async () => output = (await search.Outcome).Text);
            return Tuple.Create((decimal)search.Took.TotalSeconds, output);
        }
    }
}
