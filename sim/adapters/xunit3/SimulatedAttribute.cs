using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.Strategies;
using Xunit;
using Xunit.v3;

namespace Vigil.Simulation.Xunit3;

/// <summary>
/// Replaces <c>[Fact]</c> or <c>[Theory]</c>: the test runs under one schedule after another until it fails.
/// </summary>
/// <remarks>
/// The search controls its tasks, threads, locks, timers, clocks and sockets, in virtual time and in a separate
/// process. A failure has its story and a file that replays it. A test that can't be searched is skipped, with the
/// reason. On an assembly, each test runs as usual, and is searched as well.
/// </remarks>
/// <param name="sourceFilePath">Supplied by the compiler: the source file of the test.</param>
/// <param name="sourceLineNumber">Supplied by the compiler: the line of the test.</param>
[XunitTestCaseDiscoverer(typeof(SimulatedDiscoverer))]
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Assembly)]
public sealed class SimulatedAttribute(
    [CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
    : FactAttribute(sourceFilePath, sourceLineNumber), IBeforeAfterTestAttribute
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
