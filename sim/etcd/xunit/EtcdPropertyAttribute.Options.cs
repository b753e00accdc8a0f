// The package also compiles this file into projects that use xunit v3, which may have no implicit usings.
#nullable enable
#pragma warning disable IDE0005

using System;
using System.Collections.Generic;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Etcd;

#pragma warning disable IDE0040 // Each version of the attribute has its own accessibility.
sealed partial class EtcdPropertyAttribute : IEtcdProperty
{
    /// <summary>Gets or sets the number of members, which is 1 or 3. The default, 0, selects both.</summary>
    public int Members { get; set; }

    /// <summary>Gets or sets a value indicating whether the clients run on simulated machines.</summary>
    /// <remarks>
    /// Simulated machines run unmodified code that uses threads, timers and sockets, such as dotnet-etcd. By default,
    /// a test starts in fast mode, and continues on machines if its code needs them.
    /// </remarks>
    public bool OnMachines { get; set; }

    /// <summary>Gets or sets the faults to inject. The default is <see cref="EtcdFaults.All"/>.</summary>
    public EtcdFaults Faults { get; set; } = EtcdFaults.All;

    /// <summary>
    /// Gets or sets a value indicating whether the members also behave as etcd does where it is weaker than Vigil. The
    /// default is <see langword="true"/>. Turn it off only for code that never runs against etcd.
    /// </summary>
    public bool WeakAsEtcd { get; set; } = true;

    /// <summary>
    /// Gets or sets the virtual time that clients get to recover after the faults, in seconds, up to 3,600. The default
    /// is 60.
    /// </summary>
    public int SettleSeconds { get; set; } = (int)new EtcdOptions().SettleTime.TotalSeconds;

    /// <summary>Gets or sets the number of executions. The default, 0, derives it from the clients' calls.</summary>
    /// <remarks>The environment variable VIGIL_TEST_EXECUTIONS overrides this value.</remarks>
    public int Executions { get; set; }

    /// <summary>Gets or sets the seed of the first execution. The default is 1.</summary>
    /// <remarks>The environment variable VIGIL_TEST_SEED overrides this value.</remarks>
    public ulong Seed { get; set; } = 1;

    /// <summary>Gets or sets the search strategy. Coyote's strategies require fast mode.</summary>
    public Strategy Strategy { get; set; }

    /// <summary>Gets or sets the types whose static members provide FsCheck arbitraries for the parameters.</summary>
    public Type[] Arbitrary { get; set; } = [];

    IReadOnlyList<Type> IEtcdProperty.Arbitraries => Arbitrary;
}
