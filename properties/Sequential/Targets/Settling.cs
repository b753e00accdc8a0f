using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Waits for the background tasks of a target.</summary>
internal static class Settling
{
    /// <summary>Returns when no other task can run, because virtual time advances only then.</summary>
    public static Task SettleAsync(this SimWorld world) => world.Delay(TimeSpan.FromMilliseconds(10));
}
