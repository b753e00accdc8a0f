using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>Represents the configuration of a <see cref="SimEtcd"/>.</summary>
public sealed class EtcdOptions
{
    /// <summary>The default of <see cref="SettleTime"/>, in seconds.</summary>
    internal const int DefaultSettleSeconds = 60;

    /// <summary>The faults that need three members.</summary>
    internal const EtcdFaults ClusterFaults =
        EtcdFaults.LeaderChange | EtcdFaults.LaggingMember | EtcdFaults.PartitionedMember | EtcdFaults.QuorumLoss;

    /// <summary>Gets the number of members, which is 1 or 3. With the default, 0, the search uses both.</summary>
    public int Members { get; init; }

    /// <summary>Gets the faults to inject. The default is <see cref="EtcdFaults.All"/>.</summary>
    public EtcdFaults Faults { get; init; } = EtcdFaults.All;

    /// <summary>
    /// Gets a value indicating whether the members also behave as etcd does where it is weaker than Vigil. The default
    /// is <see langword="true"/>. Turn it off only for code that never runs against etcd.
    /// </summary>
    public bool WeakAsEtcd { get; init; } = true;

    /// <summary>Gets the virtual time that clients get to recover, up to an hour. The default is one minute.</summary>
    /// <remarks>If the test then fails, the search repeats the execution with up to 7 more minutes.</remarks>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromSeconds(DefaultSettleSeconds);

    /// <summary>Gets the enabled faults that the number of members allows.</summary>
    /// <remarks>A complement, such as <c>~EtcdFaults.Crash</c>, selects among the default faults.</remarks>
    internal EtcdFaults PossibleFaults => FaultsWith(Members);

    /// <summary>Gets the behaviors of etcd to simulate. Temporary errors need a fault that makes writes fail.</summary>
    internal Weakness Weaknesses => !WeakAsEtcd ? Weakness.None
        : (PossibleFaults & (EtcdFaults.LostResponse | EtcdFaults.LeaderChange)) != 0 ? Weakness.Newest
        : Weakness.Newest & ~Weakness.Errors;

    /// <summary>Returns the enabled faults that a number of members allows, or either number for 0.</summary>
    internal EtcdFaults FaultsWith(int members) => (Faults < 0 ? Faults & EtcdFaults.All : Faults)
        & ~(members == 1 ? ClusterFaults : members == 3 ? EtcdFaults.Restore : EtcdFaults.None);

    /// <exception cref="ArgumentException">An option is invalid.</exception>
    internal void Validate()
    {
        if (Members is not (0 or 1 or 3))
        {
            throw new ArgumentException($"Members is {Members}. Set it to 1 or 3.");
        }

        if (Faults > 0 && Members == 3 && Faults.HasFlag(EtcdFaults.Restore))
        {
            throw new ArgumentException("The fault Restore needs one member. Remove the fault, or set Members = 1.");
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
