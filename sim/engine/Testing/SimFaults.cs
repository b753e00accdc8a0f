using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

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
        var removals = routes.Select(route => network.AddBlock(route.From, route.To)).ToList();
        LogBlocked(routes);
        return new ActiveFault(() =>
        {
            removals.ForEach(static remove => remove());
            LogUnblocked(routes);
        });
    }

    /// <summary>Breaks the connections that were opened along routes, and refuses new connections.</summary>
    public ActiveFault Refuse(params IReadOnlyList<Route> routes)
    {
        var removals = routes.Select(route => network.AddRefusal(route.From, route.To)).ToList();
        Reset([.. routes.SelectMany(static route => Route.Between(route.From, route.To))]);
        return new ActiveFault(() => removals.ForEach(static remove => remove()));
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
        Log(routes, extra == TimeSpan.Zero ? "are no longer delayed" : $"take {extra.TotalMilliseconds:0} ms longer");
        foreach (var route in routes)
        {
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

    /// <summary>Writes the trace line for blocks that were added.</summary>
    public void LogBlocked(params IReadOnlyList<Route> routes) => Log(routes, "are blocked");

    /// <summary>Writes the trace lines for blocks that were removed.</summary>
    public void LogUnblocked(params IReadOnlyList<Route> routes)
    {
        foreach (var group in routes.GroupBy(route => network.LinkBetween(route.From, route.To).IsBlocked))
        {
            Log([.. group], group.Key ? "remain blocked by another fault" : "are no longer blocked");
        }
    }

    private void Log(IReadOnlyList<Route> routes, string change)
    {
        if (log is null)
        {
            return;
        }

        foreach (var (machine, description) in RouteDescriptions.Of(routes))
        {
            log(machine, $"{TraceLine.Fault}messages {description} {change}");
        }
    }
}
