using Vigil.Sim.Control;
using Vigil.Sim.Strategies;
using Xunit;
using Xunit.Sdk;

namespace Vigil.Simulation.Xunit;

/// <summary>
/// Replaces <c>[Fact]</c> or <c>[Theory]</c>: the test runs under one schedule after another until it fails.
/// </summary>
/// <remarks>
/// The search controls its tasks, threads, locks, timers, clocks and sockets, in virtual time and in a separate
/// process. A failure has its story and a file that replays it. A test that can't be searched is skipped, with the
/// reason. On an assembly, each test runs as usual, and is searched as well.
/// </remarks>
[XunitTestCaseDiscoverer("Vigil.Simulation.Xunit.SimulatedDiscoverer", "Vigil.Simulation.Xunit")]
[TestFrameworkDiscoverer("Vigil.Simulation.Xunit.SimulatedFrameworkDiscoverer", "Vigil.Simulation.Xunit")]
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Assembly)]
public sealed class SimulatedAttribute : FactAttribute, ITestFrameworkAttribute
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
}
