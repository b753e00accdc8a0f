using System.Reflection;
using FsCheck.Xunit;
using Vigil.Sim.Engine;
using Xunit.Sdk;

namespace Vigil.Sim.FsCheck;

/// <summary>Marks an FsCheck property whose inputs and schedules are derived from one seed.</summary>
/// <remarks>
/// If <c>Simulation.Check</c> or <c>CoyoteSimulation.Check</c> fails in the property, the input is shrunk first, and
/// then the schedule of the final input. The failure message contains commands that reproduce both.
/// <para>
/// Inputs run one at a time, so <see cref="PropertyAttribute.Parallelism"/> is ignored. Setting
/// <see cref="PropertyAttribute.Replay"/> fails the test. Use <see cref="Seed"/> instead.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Vigil.Sim.FsCheck.SeededPropertyDiscoverer", "Vigil.Simulation.FsCheck")]
public class SeededPropertyAttribute : PropertyAttribute
{
    /// <summary>Gets or sets the seed of the inputs and schedules. The default is 1.</summary>
    /// <remarks>
    /// This seed replaces <see cref="Testing.SimulationOptions.Seed"/>. The environment variable VIGIL_TEST_SEED
    /// overrides it.
    /// </remarks>
    public ulong Seed { get; set; } = 1;

    /// <summary>Gets the attribute of a property.</summary>
    internal static SeededPropertyAttribute Of(MethodInfo property) =>
        property.GetCustomAttribute<SeededPropertyAttribute>()
            ?? throw new ArgumentException($"{property.Name} has no [SeededProperty].", nameof(property));

    /// <summary>Runs the property with the settings of this process.</summary>
    internal virtual Task<(string Output, string? Failure)> RunAsync(
        MethodInfo property, object[] constructorArguments, TestOutputHelper log) =>
        new SeededRun(property, TestSettings.OfProcess()).RunAsync(constructorArguments, log);
}
