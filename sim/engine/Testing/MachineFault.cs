using Vigil.Seams;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>A fault of a machine or its links, for <see cref="SimWorld.Disturb"/> and for a simulated etcd.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Machine">The machine.</param>
/// <param name="Routes">The links of a network fault.</param>
/// <param name="Duration">Its size. A crash of the size zero restarts the machine at once.</param>
internal sealed record MachineFault(Disturbances Kind, SimMachine Machine, Route[] Routes, TimeSpan Duration)
{
    /// <summary>The time between SIGTERM and SIGKILL, as in Kubernetes.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30);

    /// <summary>Injects the fault, and heals it.</summary>
    /// <param name="world">The world of the machine.</param>
    /// <param name="outage">Called when a fault that lasts has begun. The fault ends with the returned task.</param>
    public async Task InjectAsync(SimWorld world, Func<Task> outage)
    {
        switch (Kind)
        {
            case Disturbances.Reset:
                Array.ForEach(Routes, route => world.Reset(route.From, route.To));
                break;
            case Disturbances.Restart when Duration == TimeSpan.Zero:
                Machine.Restart(isSilent: world.Fault("fault.silent", 2) == 1);
                break;
            case Disturbances.PowerCut when Duration == TimeSpan.Zero:
                Machine.CutPower();
                break;
            case Disturbances.Stop:
                await Task.WhenAny(Machine.StopForAWhileAsync(), world.Delay(GracePeriod));
                await (Machine.IsAlive ? Task.CompletedTask : outage());
                Machine.Restart();
                break;
            case Disturbances.ClockJump:
                Machine.JumpClock(world.Fault("fault.back", 2) == 1 ? -Duration : Duration);
                break;
            default:
                await Apply(world).HealAfterAsync(outage());
                break;
        }
    }

    private ActiveFault Apply(SimWorld world)
    {
        var delay = Duration / 8;
        Route[] bothWays = [.. Routes.SelectMany(static route => Route.Between(route.From, route.To))];
        return Kind switch
        {
            Disturbances.Restart => SimFaults.Crash(Machine),
            Disturbances.PowerCut => SimFaults.PowerOff(Machine),
            Disturbances.FullDisk => SimFaults.FillDisk(Machine),
            Disturbances.SlowDisk => SimFaults.SlowDisk(Machine, delay),
            Disturbances.Pause => SimFaults.Pause(Machine),
            Disturbances.HalfOpen => world.Faults.Block(Routes),
            Disturbances.Partition => world.Faults.Block(bothWays),
            Disturbances.SlowLink => world.Faults.Slow(bothWays, delay),
            _ => throw Invariant.Unreachable("Unknown kind."),
        };
    }
}
