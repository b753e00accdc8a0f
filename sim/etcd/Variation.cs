using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>The choices that vary the store and its faults. The value 0 of each choice is the plain case.</summary>
/// <remarks>A schedule of 1effb062 has none of these choices, so its replay must not make them.</remarks>
internal sealed class Variation
{
    private const string Site = "etcd.varied";

    private readonly SimWorld? _world;

    private Variation(SimWorld? world, bool isCurrent) => (_world, IsCurrent) = (world, isCurrent);

    /// <summary>No variation, for Vigil's own suites, which vary their servers themselves.</summary>
    public static Variation None { get; } = new(world: null, isCurrent: false);

    /// <summary>False in the replay of a schedule of 1effb062.</summary>
    public bool IsCurrent { get; }

    /// <summary>Whether this execution is varied. One execution in four is plain.</summary>
    public bool IsOn => _world is not null;

    /// <summary>Decides whether an execution is varied. A test without faults is never varied.</summary>
    public static Variation Of(SimWorld world, EtcdFaults faults) => world.ScheduleLacks(Site)
        ? None
        : new(world.Fault(Site, 4) > 0 && faults != EtcdFaults.None ? world : null, isCurrent: true);

    /// <summary>Chooses an element. A plain execution gets the first element.</summary>
    public T Choose<T>(string site, params IReadOnlyList<T> options) => options[Below(site, options.Count)];

    /// <summary>Chooses a number from 0 to <paramref name="bound"/> - 1.</summary>
    public int Below(string site, int bound) => _world?.Fault(site, bound) ?? 0;

    /// <summary>Returns true once in <paramref name="times"/> calls of a varied execution.</summary>
    public bool OnceIn(string site, int times) => Below(site, times) == 1;
}
