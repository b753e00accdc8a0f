using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;

namespace Vigil.Simulation.MSTest;

/// <summary>Runs a test under the race finder. Use this attribute instead of <c>[TestMethod]</c>.</summary>
/// <remarks>
/// The test runs under many schedules until it fails or the search reaches a limit. It runs in a separate process and
/// in virtual time. The race finder controls its tasks, threads, locks, timers, clocks and sockets.
/// <para>
/// A failure includes the trace and a schedule file that replays it. If the race finder does not support the test, the
/// test fails, and the result gives the reason.
/// </para>
/// </remarks>
/// <param name="callerFilePath">The source file of the test. The compiler supplies this value.</param>
/// <param name="callerLineNumber">The line number of the test. The compiler supplies this value.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SimulatedAttribute(
    [CallerFilePath] string callerFilePath = "", [CallerLineNumber] int callerLineNumber = -1)
    : TestMethodAttribute(callerFilePath, callerLineNumber)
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

    /// <inheritdoc/>
    public override async Task<TestResult[]> ExecuteAsync(ITestMethod testMethod)
    {
        ArgumentNullException.ThrowIfNull(testMethod);
        if (TestSearch.IsRunning)
        {
            return TestCase.TakesWorld(testMethod.MethodInfo)
                ? [await testMethod.InvokeAsync((object[])ControlledThreads.TakeArguments())]
                : await base.ExecuteAsync(testMethod);
        }

        var type = testMethod.MethodInfo.ReflectedType ?? throw new InvalidOperationException(
            "The test method has no class.");
        var begin = TimeProvider.System.GetTimestamp();
        var result = new TestResult();
        try
        {
            var outcome = await TestSearch.RunMarkedAsync(
                type, testMethod.MethodInfo.Name, CancellationToken.None, runsUnsearched: true);
            result.Outcome = outcome.IsSkipped ? UnitTestOutcome.Inconclusive : UnitTestOutcome.Passed;
            result.TestFailureException = outcome.IsSkipped ? new AssertInconclusiveException(outcome.Text) : null;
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
