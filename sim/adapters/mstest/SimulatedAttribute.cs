using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.Control.Tests;
using Vigil.Sim.Strategies;

namespace Vigil.Simulation.MSTest;

/// <summary>
/// Replaces <c>[TestMethod]</c>: the test runs under one schedule after another until it fails.
/// </summary>
/// <remarks>
/// The search controls its tasks, threads, locks, timers, clocks and sockets, in virtual time and in a separate
/// process. A failure has its story and a file that replays it. A test that can't be searched is skipped, with the
/// reason.
/// </remarks>
/// <param name="callerFilePath">Supplied by the compiler: the source file of the test.</param>
/// <param name="callerLineNumber">Supplied by the compiler: the line of the test.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SimulatedAttribute(
    [CallerFilePath] string callerFilePath = "", [CallerLineNumber] int callerLineNumber = -1)
    : TestMethodAttribute(callerFilePath, callerLineNumber)
{
    /// <inheritdoc cref="ScheduleOptions.Executions"/>
    public int Executions { get; set; } = 1000;

    /// <summary>The real time after which the search stops, in seconds; 0 for the default.</summary>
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

    /// <inheritdoc/>
    public override async Task<TestResult[]> ExecuteAsync(ITestMethod testMethod)
    {
        ArgumentNullException.ThrowIfNull(testMethod);
        if (TestSearch.IsRunning)
        {
            return TestCase.TakesWorld(testMethod.MethodInfo)
                ? [await testMethod.InvokeAsync([ControlledThreads.TakeWorld()])]
                : await base.ExecuteAsync(testMethod);
        }

        var type = testMethod.MethodInfo.ReflectedType ?? throw new InvalidOperationException("A test is in a class.");
        var begin = TimeProvider.System.GetTimestamp();
        var result = new TestResult();
        try
        {
            var outcome = await TestSearch.RunMarkedAsync(type, testMethod.MethodInfo.Name, CancellationToken.None);
            result.Outcome = outcome.IsSearched ? UnitTestOutcome.Passed : UnitTestOutcome.Inconclusive;
            result.TestFailureException = outcome.IsSearched ? null : new AssertInconclusiveException(outcome.Text);
            result.LogOutput = outcome.Text;
        }
        catch (ControlledTestFailedException failure)
        {
            (result.Outcome, result.TestFailureException) = (UnitTestOutcome.Failed, failure);
        }

        result.Duration = TimeProvider.System.GetElapsedTime(begin);
        return [result];
    }
}
