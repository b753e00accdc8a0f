using Vigil.Sim.Strategies;
using Xunit;
using Xunit.Sdk;

namespace Vigil.Sim.Etcd;

/// <summary>
/// Runs an xunit 2 test many times against a <see cref="SimEtcd"/>, with different writes and faults each time.
/// </summary>
/// <remarks>
/// The method must return a task and have a <see cref="SimEtcd"/> parameter. FsCheck generates the other parameters,
/// such as an <see cref="EtcdScript"/> with a <see cref="KeysAttribute"/>. Each execution creates a new instance of the
/// test class.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Vigil.Sim.Etcd.EtcdPropertyDiscoverer", "Vigil.Simulation.Etcd")]
public sealed class EtcdPropertyAttribute : FactAttribute
{
    /// <summary>Gets or sets the number of members, which is 1 or 3. The default is 1.</summary>
    public int Members { get; set; } = 1;

    /// <summary>Gets or sets a value indicating whether the clients run on simulated machines.</summary>
    /// <remarks>
    /// Simulated machines run unmodified code that uses threads, timers and sockets, such as dotnet-etcd. The default
    /// is fast mode, in which code must use <see cref="EtcdApp.Clock"/> and must not use the thread pool.
    /// </remarks>
    public bool OnMachines { get; set; }

    /// <summary>Gets or sets the faults to inject. The default is all faults.</summary>
    public EtcdFaults Faults { get; set; } = EtcdFaults.All;

    /// <summary>
    /// Gets or sets the virtual time that clients get to recover after the faults, in seconds, up to 3,600. The default
    /// is 60.
    /// </summary>
    public int SettleSeconds { get; set; } = EtcdOptions.DefaultSettleSeconds;

    /// <summary>Gets or sets the number of executions. The default is 200.</summary>
    /// <remarks>The environment variable VIGIL_TEST_EXECUTIONS overrides this value.</remarks>
    public int Executions { get; set; } = 200;

    /// <summary>Gets or sets the seed of the first execution. The default is 1.</summary>
    /// <remarks>The environment variable VIGIL_TEST_SEED overrides this value.</remarks>
    public ulong Seed { get; set; } = 1;

    /// <summary>Gets or sets the search strategy. Coyote's strategies require fast mode.</summary>
    public Strategy Strategy { get; set; }

    /// <summary>Gets or sets the types whose static members provide FsCheck arbitraries for the parameters.</summary>
    public Type[] Arbitrary { get; set; } = [];
}
