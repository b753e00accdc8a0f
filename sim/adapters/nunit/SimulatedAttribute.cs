using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Builders;
using NUnit.Framework.Internal.Commands;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;

namespace Vigil.Simulation.NUnit;

/// <summary>Runs a test under the race finder. Use this attribute instead of <c>[Test]</c>.</summary>
/// <remarks>
/// The test runs under many schedules until it fails or the search reaches a limit. It runs in a separate process and
/// in virtual time. The race finder controls its tasks, threads, locks, timers, clocks and sockets.
/// <para>
/// A failure includes the trace and a schedule file that replays it. If the race finder does not support the test, the
/// test fails, and the result gives the reason.
/// </para>
/// <para>
/// If you apply this attribute to an assembly, each test runs normally and also runs under the race finder.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Assembly)]
public sealed class SimulatedAttribute
    : TestAttribute, IWrapSetUpTearDown, ITestAction, IApplyToTest, ISimpleTestBuilder
{
    /// <inheritdoc cref="ScheduleOptions.Executions"/>
    public int Executions { get; set; } = 1000;

    /// <summary>
    /// Gets or sets the real-time limit of the search, in seconds, or 0 for the default that <see cref="Executions"/>
    /// describes.
    /// </summary>
    public int Seconds { get; set; }

    /// <inheritdoc cref="ScheduleOptions.Seed"/>
    public ulong Seed { get; set; } = 1;

    /// <inheritdoc cref="ScheduleOptions.Escalates"/>
    public bool Escalates { get; set; } = true;

    /// <inheritdoc cref="ScheduleOptions.Strategy"/>
    public Strategy Strategy { get; set; }

    /// <inheritdoc cref="ScheduleOptions.SwitchesAtLocks"/>
    public bool SwitchesAtLocks { get; set; }

    /// <inheritdoc cref="ScheduleOptions.FindsRaces"/>
    public bool FindsRaces { get; set; }

    /// <inheritdoc cref="ScheduleOptions.Faults"/>
    public Faults Faults { get; set; }

    /// <inheritdoc cref="ScheduleOptions.ResetsStatics"/>
    public bool ResetsStatics { get; set; }

    ActionTargets ITestAction.Targets => ActionTargets.Test;

    /// <remarks>The base class refuses an assembly.</remarks>
    void IApplyToTest.ApplyToTest(Test test)
    {
        if (test.Method is not null)
        {
            ApplyToTest(test);
        }
    }

    TestMethod ISimpleTestBuilder.BuildFrom(IMethodInfo method, Test? suite) => TestCase.TakesWorld(method.MethodInfo)
        ? new NUnitTestCaseBuilder().BuildTestMethod(
            method, suite, new TestCaseParameters(TestCase.Placeholders(method.MethodInfo)) { TestName = method.Name })
        : BuildFrom(method, suite);

    void ITestAction.BeforeTest(ITest test)
    {
        if (test is { TypeInfo.Type: var type, MethodName: { } method }
            && TestSearch.SearchAlso(type, method) is [_, ..] explored)
        {
            TestContext.Out.WriteLine(explored);
        }
    }

    void ITestAction.AfterTest(ITest test)
    {
    }

    TestCommand ICommandWrapper.Wrap(TestCommand command) =>
        TestSearch.IsRunning ? command : new SearchCommand(command.Test);

    private sealed class SearchCommand(Test test) : TestCommand(test)
    {
        public override TestResult Execute(TestExecutionContext context)
        {
            var type = Test.TypeInfo?.Type ?? throw new InvalidOperationException("The test method has no class.");
            var outcome = TestSearch
                .RunMarkedAsync(type, Test.MethodName ?? "", CancellationToken.None, runsUnsearched: true)
                .GetAwaiter().GetResult();
            context.CurrentResult.SetResult(
                outcome.IsSkipped ? ResultState.Ignored : ResultState.Success, outcome.Text);
            return context.CurrentResult;
        }
    }
}
