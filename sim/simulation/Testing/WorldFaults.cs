using Vigil.Seams;
using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Testing;

/// <summary>Injects faults one after another, as the search chooses. Value 0 is always the mildest.</summary>
internal sealed class WorldFaults(SimWorld world, DisturbanceOptions options)
{
    /// <summary>The number of equal parts of the fault-free time, at the end of one of which a fault begins.</summary>
    private const int Moments = 100;

    /// <summary>The kinds that apply to the link between two machines. All others apply to one machine.</summary>
    private const Disturbances LinkFaults =
        Disturbances.Reset | Disturbances.Partition | Disturbances.HalfOpen | Disturbances.SlowLink;

    /// <summary>The kinds that have no duration.</summary>
    private const Disturbances InstantFaults = Disturbances.Reset | Disturbances.Restart | Disturbances.PowerCut;

    /// <summary>The time between SIGTERM and SIGKILL, as in Kubernetes.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30);

    private readonly Disturbances[] _kinds =
        [.. Enum.GetValues<Disturbances>().Where(kind => kind != Disturbances.None && options.Kinds.HasFlag(kind))];

    public async Task RunAsync()
    {
        var count = _kinds.Length == 0 ? 0 : world.Fault("fault.count", options.FaultsMax + 1);
        for (var i = 0; i < count; i++)
        {
            await StrikeAsync(await WaitAsync());
        }
    }

    /// <summary>
    /// Waits for the moment of a fault. Code takes no time, so no delay would end between two calls of a program: most
    /// faults of unmodified programs come before one of their calls instead.
    /// </summary>
    /// <returns>The machine that is about to make a call; null for none.</returns>
    private async Task<SimMachine?> WaitAsync()
    {
        var quiet = options.QuietMax * (world.Fault("fault.when", Moments) + 1) / Moments;
        if (world.Host is not { } host || world.Fault("fault.at", 4) is not (var at and > 0))
        {
            await world.Delay(quiet);
            return null;
        }

        var latest = world.Delay(options.QuietMax);
        await world.Delay(at == 1 ? quiet : TimeSpan.Zero);
        var call = host.BeforeCallAsync(machine => !latest.IsCompleted && MayStrike(machine));
        return await Task.WhenAny(call, latest) == call ? await call : null;
    }

    private bool MayStrike(SimMachine machine) =>
        machine.IsAlive && (options.Machines.Count == 0 || options.Machines.Contains(machine.Name));

    private async Task StrikeAsync(SimMachine? calling)
    {
        SimMachine[] machines = [.. world.Machines.Where(MayStrike)];
        var kind = _kinds[world.Fault("fault.kind", _kinds.Length)];
        var affectsLink = LinkFaults.HasFlag(kind);
        if (machines.Length < (affectsLink ? 2 : 1))
        {
            return;
        }

        var one = calling is { IsAlive: true } ? calling : machines[world.Fault("fault.machine", machines.Length)];
        var others = machines.Where(machine => machine != one).ToArray();
        var other = affectsLink ? others[world.Fault("fault.other", others.Length)].Name : one.Name;
        var lasts = InstantFaults.HasFlag(kind)
            ? TimeSpan.Zero
            : options.Durations[world.Fault("fault.lasts", options.Durations.Count)];
        switch (kind)
        {
            case Disturbances.Reset:
                world.Reset(one.Name, other);
                break;
            case Disturbances.Restart:
                one.Restart(isSilent: world.Fault("fault.silent", 2) == 1);
                break;
            case Disturbances.PowerCut:
                one.CutPower();
                break;
            case Disturbances.Stop:
                await Task.WhenAny(one.StopAsync(), world.Delay(GracePeriod));
                await world.Delay(one.IsAlive ? TimeSpan.Zero : lasts);
                one.Restart();
                break;
            case Disturbances.ClockJump:
                one.JumpClock(world.Fault("fault.back", 2) == 1 ? -lasts : lasts);
                break;
            default:
                var fault = Apply(kind, one, other, delay: lasts / 8);
                await world.Delay(lasts);
                fault.Heal();
                break;
        }
    }

    private ActiveFault Apply(Disturbances kind, SimMachine machine, string other, TimeSpan delay) => kind switch
    {
        Disturbances.FullDisk => SimFaults.FillDisk(machine),
        Disturbances.SlowDisk => SimFaults.SlowDisk(machine, delay),
        Disturbances.Pause => SimFaults.Pause(machine),
        Disturbances.HalfOpen => world.Faults.Block(Route.Outbound(machine.Name, other)),
        Disturbances.Partition => world.Faults.Block(Route.Between(machine.Name, other)),
        Disturbances.SlowLink => world.Faults.Slow(Route.Between(machine.Name, other), delay),
        _ => throw Invariant.Unreachable("Unknown kind."),
    };
}
