namespace Vigil.Sim.Etcd;

/// <summary>Represents the configuration of a <see cref="SimEtcd"/>.</summary>
public sealed class EtcdOptions
{
    /// <summary>The default of <see cref="SettleTime"/>, in seconds.</summary>
    internal const int DefaultSettleSeconds = 60;

    private const EtcdFaults ClusterFaults =
        EtcdFaults.LeaderChange | EtcdFaults.LaggingMember | EtcdFaults.PartitionedMember;

    /// <summary>Gets the number of members, which is 1 or 3. The default is 1.</summary>
    public int Members { get; init; } = 1;

    /// <summary>Gets the faults to inject. The default is all faults.</summary>
    public EtcdFaults Faults { get; init; } = EtcdFaults.All;

    /// <summary>Gets the virtual time that clients get to recover, up to an hour. The default is one minute.</summary>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromSeconds(DefaultSettleSeconds);

    /// <summary>Gets the enabled faults that the number of members allows.</summary>
    internal EtcdFaults PossibleFaults => Members == 1 ? Faults & ~ClusterFaults : Faults;

    /// <exception cref="ArgumentException">An option is invalid.</exception>
    internal void Validate()
    {
        if (Members is not (1 or 3))
        {
            throw new ArgumentException($"Members is {Members}. Set it to 1 or 3.");
        }

        if (Faults != EtcdFaults.None && PossibleFaults == EtcdFaults.None)
        {
            throw new ArgumentException($"Faults is {Faults}, which needs a cluster. Set Members = 3.");
        }

        if (SettleTime <= TimeSpan.Zero || SettleTime > TimeSpan.FromHours(1))
        {
            throw new ArgumentException($"The time to settle is {SettleTime}. Set a positive time of up to an hour.");
        }
    }
}
