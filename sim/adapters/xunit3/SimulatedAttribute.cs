using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;
using Xunit;
using Xunit.v3;

namespace Vigil.Simulation.Xunit3;

/// <summary>
/// Runs a test under the race finder. Use this attribute instead of <c>[Fact]</c> or <c>[Theory]</c>.
/// </summary>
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
/// <param name="sourceFilePath">The source file of the test. The compiler supplies this value.</param>
/// <param name="sourceLineNumber">The line number of the test. The compiler supplies this value.</param>
[XunitTestCaseDiscoverer(typeof(SimulatedDiscoverer))]
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Assembly)]
public sealed class SimulatedAttribute(
    [CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
    : FactAttribute(sourceFilePath, sourceLineNumber), IBeforeAfterTestAttribute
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

    void IBeforeAfterTestAttribute.Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (methodUnderTest.ReflectedType is { } type && type != typeof(SimulatedTestCase)
            && TestSearch.SearchAlso(type, methodUnderTest.Name) is [_, ..] explored)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(explored);
        }
    }

    void IBeforeAfterTestAttribute.After(MethodInfo methodUnderTest, IXunitTest test)
    {
    }
}
