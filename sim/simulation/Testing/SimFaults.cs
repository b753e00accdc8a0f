using Vigil.Sim.Engine.Disk;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Testing;

/// <summary>
/// Applies faults to links, processes and disks, and returns the <see cref="ActiveFault"/> that heals each. Callers
/// decide only which fault occurs, where, and for how long.
/// </summary>
/// <remarks>
/// Blocks are counted, so they can overlap. Other faults of the same kind on the same target end with the first one
/// that is healed.
/// </remarks>
/// <param name="network">The simulated network.</param>
/// <param name="log">Receives the sender and a trace line for each change of a link; null for no trace.</param>
internal sealed class SimFaults(SimNetwork network, Action<string, string>? log = null)
{
    /// <summary>Pauses a machine.</summary>
    public static ActiveFault Pause(SimMachine machine)
    {
        machine.Pause();
        return new ActiveFault(machine.Resume);
    }

    /// <summary>Kills the process of a machine. Healing starts it again.</summary>
    public static ActiveFault Crash(SimMachine machine)
    {
        machine.KillForAWhile();
        return new ActiveFault(machine.StartIfDown);
    }

    /// <summary>Cuts the power of a machine. Healing starts it again.</summary>
    public static ActiveFault PowerOff(SimMachine machine)
    {
        machine.PowerOff();
        return new ActiveFault(machine.StartIfDown);
    }

    /// <summary>Makes each step of a process take the given time.</summary>
    public static ActiveFault SlowProcess(SimProcess process, TimeSpan stepTime)
    {
        process.StepTime = stepTime;
        return new ActiveFault(() => process.StepTime = TimeSpan.Zero);
    }

    /// <summary>Leaves no free space on a machine's disk.</summary>
    public static ActiveFault FillDisk(SimMachine machine)
    {
        machine.LimitDisk(freeBytes: 0);
        return new ActiveFault(() => machine.LimitDisk(freeBytes: null));
    }

    /// <summary>Makes each fsync of a machine take the given time.</summary>
    public static ActiveFault SlowDisk(SimMachine machine, TimeSpan syncTime)
    {
        machine.SlowDisk(syncTime);
        return new ActiveFault(() => machine.SlowDisk(TimeSpan.Zero));
    }

    /// <summary>Suspends the operations of a disk. They continue when the fault is healed.</summary>
    public static ActiveFault FreezeDisk(DiskImage disk) => new(disk.Freeze());

    /// <summary>Pauses a process that does not belong to a <see cref="SimMachine"/>.</summary>
    public ActiveFault Pause(SimProcess process)
    {
        network.Pause(process);
        return new ActiveFault(process.Resume);
    }

    /// <summary>Blocks routes. Healing leaves the blocks of other faults and of the test in place.</summary>
    public ActiveFault Block(params IReadOnlyList<Route> routes)
    {
        var blocks = new List<(Route Route, Action Remove)>();
        foreach (var route in routes)
        {
            blocks.Add((route, network.AddBlock(route.From, route.To)));
            LogBlocked(route);
        }

        return new ActiveFault(() =>
        {
            foreach (var (route, remove) in blocks)
            {
                remove();
                LogUnblocked(route);
            }
        });
    }

    /// <summary>Adds latency to routes.</summary>
    public ActiveFault Slow(IReadOnlyList<Route> routes, TimeSpan extra)
    {
        SetLatency(routes, extra);
        return new ActiveFault(() => SetLatency(routes, TimeSpan.Zero));
    }

    /// <summary>Sets the extra latency of routes; zero removes it.</summary>
    public void SetLatency(IReadOnlyList<Route> routes, TimeSpan extra)
    {
        foreach (var route in routes)
        {
            var change = extra == TimeSpan.Zero
                ? "are no longer delayed"
                : $"take {extra.TotalMilliseconds:0} ms longer";
            Log(route, change);
            network.SetExtraLatency(route.From, route.To, extra);
        }
    }

    /// <summary>Breaks the connections that were opened along routes.</summary>
    public void Reset(params IReadOnlyList<Route> routes)
    {
        foreach (var route in routes)
        {
            network.Reset(route.From, route.To);
        }
    }

    /// <summary>Writes the trace line for a block that was added.</summary>
    public void LogBlocked(Route route) => Log(route, "are blocked");

    /// <summary>Writes the trace line for a block that was removed.</summary>
    public void LogUnblocked(Route route)
    {
        var isBlocked = network.LinkBetween(route.From, route.To).IsBlocked;
        Log(route, isBlocked ? "remain blocked by another fault" : "are no longer blocked");
    }

    private void Log(Route route, string change) =>
        log?.Invoke(route.From, $"{TraceLine.Fault}messages to {route.To} {change}");
}
