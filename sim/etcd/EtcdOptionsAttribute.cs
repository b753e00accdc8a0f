namespace Vigil.Sim.Etcd;

/// <summary>Configures the <see cref="SimEtcd"/> parameter of a <c>[Simulated]</c> test.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class EtcdOptionsAttribute : Attribute
{
    /// <summary>Gets or sets the number of members, which is 1 or 3. The default, 0, selects both.</summary>
    public int Members { get; set; }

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
    public int SettleSeconds { get; set; } = EtcdOptions.DefaultSettleSeconds;

    /// <summary>Gets or sets the types whose static members provide FsCheck arbitraries for the parameters.</summary>
    public Type[] Arbitrary { get; set; } = [];

    internal EtcdOptions ToOptions() => new()
    {
        Members = Members,
        Faults = Faults,
        WeakAsEtcd = WeakAsEtcd,
        SettleTime = TimeSpan.FromSeconds(SettleSeconds),
    };
}
