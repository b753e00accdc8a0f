using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>The choices that vary the store and its faults. The value 0 of each choice is the plain case.</summary>
/// <param name="world">Makes the choices; null in a plain execution, which makes none.</param>
internal sealed class Variation(SimWorld? world)
{
    /// <summary>Whether this execution is varied. One execution in four is plain.</summary>
    public bool IsOn => world is not null;

    /// <summary>Decides whether an execution is varied. A test without faults is never varied.</summary>
    public static Variation Of(SimWorld world, EtcdFaults faults) =>
        new(world.Fault("etcd.varied", 4) > 0 && faults != EtcdFaults.None ? world : null);

    /// <summary>Chooses an element. A plain execution gets the first element.</summary>
    public T Choose<T>(string site, params IReadOnlyList<T> options) => options[Below(site, options.Count)];

    /// <summary>Chooses a number from 0 to <paramref name="bound"/> - 1.</summary>
    public int Below(string site, int bound) => world?.Fault(site, bound) ?? 0;

    /// <summary>Returns true once in <paramref name="times"/> calls of a varied execution.</summary>
    public bool OnceIn(string site, int times) => Below(site, times) == 1;
}
