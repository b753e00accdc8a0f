using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Injects the faults of one call of <see cref="SimWorld.Disturb"/>, as the search chooses.</summary>
/// <remarks>Value 0 of each choice is the mildest, so shrinking removes unnecessary faults and patterns.</remarks>
internal sealed class WorldFaults
{
    /// <summary>The number of equal parts of the fault-free time, at the end of one of which a fault begins.</summary>
    private const int Moments = 100;

    /// <summary>The kinds that apply to links between machines. All others apply to one machine.</summary>
    private const Disturbances LinkFaults =
        Disturbances.Reset | Disturbances.Partition | Disturbances.HalfOpen | Disturbances.SlowLink;

    private const Disturbances Crashes = Disturbances.Restart | Disturbances.PowerCut;

    private readonly SimWorld _world;
    private readonly DisturbanceOptions _options;
    private readonly Disturbances[] _kinds;
    private readonly string _label;

    /// <summary>Completes before the call at which the search aims the first fault; null if it doesn't aim.</summary>
    private readonly Task<ProgramCall>? _aimed;

    /// <param name="world">The world.</param>
    /// <param name="options">The faults to inject.</param>
    /// <param name="number">The number of the call within the execution, from 1.</param>
    public WorldFaults(SimWorld world, DisturbanceOptions options, int number)
    {
        _world = world;
        _options = options;
        _label = number == 1 ? "Disturb" : $"call {number} of Disturb";
        var kinds = options.FaultsMax == 0 ? Disturbances.None : options.Kinds;
        _kinds = [.. Enum.GetValues<Disturbances>().Where(kind => kind != Disturbances.None && kinds.HasFlag(kind))];
        if (_kinds.Length > 0)
        {
            Register();
            _aimed = world.Host?.BeginDisturbance(number, options, MayStrike);
        }
    }

    private bool IncludesTest => Has(FaultPatterns.TestLinks) || _options.Machines.Contains(_world.Test.Name);

    public async Task RunAsync()
    {
        var drawn = _kinds.Length == 0 ? 0 : _world.Fault("fault.count", _options.FaultsMax + 1);
        var count = _aimed is null ? drawn : Math.Max(1, drawn);
        var overlapping = new List<Task>();
        var maxQuiet = _options.QuietMax;
        for (var i = 0; i < count; i++)
        {
            var isAimed = i == 0 && _aimed is not null;
            var call = await (isAimed && _aimed is { } aimed ? WaitForCallAsync(aimed) : WaitAsync(maxQuiet));
            maxQuiet = _options.QuietMax;
            if (Draw(call, isAimed) is not { } fault)
            {
                continue;
            }

            var mayOverlap = Has(FaultPatterns.Overlap) && i + 1 < count && fault.Duration > TimeSpan.Zero;
            if (mayOverlap && _world.Fault("fault.overlaps", 2) == 1)
            {
                overlapping.Add(InjectAsync(fault));
                maxQuiet = fault.Duration < maxQuiet ? fault.Duration : maxQuiet;
            }
            else
            {
                await InjectAsync(fault);
            }
        }

        await Task.WhenAll(overlapping);
    }

    private bool Has(FaultPatterns pattern) => _options.Patterns.HasFlag(pattern);

    private bool MayStrike(SimMachine machine) =>
        machine.IsAlive && (_options.Machines.Count == 0 || _options.Machines.Contains(machine.Name));

    private void Register()
    {
        _world.Tally.Disturbances.Add(_label, 0);
        _world.Mention([.. _options.Machines]);
    }

    /// <summary>
    /// Waits for the moment of a fault. Code takes no time, so no delay would end between two calls of a program: most
    /// faults of unmodified programs come before one of their calls instead.
    /// </summary>
    /// <returns>The call that a program is about to make; null for none.</returns>
    private async Task<ProgramCall?> WaitAsync(TimeSpan maxQuiet)
    {
        var quiet = maxQuiet * (_world.Fault("fault.when", Moments) + 1) / Moments;
        if (_world.Host is not { } host || _world.Fault("fault.at", 4) is not (var at and > 0))
        {
            await _world.Delay(quiet);
            return null;
        }

        var latest = _world.Delay(maxQuiet);
        await _world.Delay(at == 1 ? quiet : TimeSpan.Zero);
        var call = host.BeforeCallAsync(machine => !latest.IsCompleted && MayStrike(machine));
        return await Task.WhenAny(call, latest) == call ? new ProgramCall(await call) : null;
    }

    private async Task<ProgramCall?> WaitForCallAsync(Task<ProgramCall> call) =>
        await Task.WhenAny(call, _world.Delay(_options.QuietMax)) == call ? await call : null;

    /// <summary>Chooses a fault; null if there is no machine or link for its kind.</summary>
    private MachineFault? Draw(ProgramCall? call, bool isAimed)
    {
        var kind = _kinds[_world.Fault("fault.kind", _kinds.Length)];
        var endsProcess = (Crashes | Disturbances.Stop).HasFlag(kind);
        SimMachine[] machines = [.. _world.Machines.Where(one => MayStrike(one) && !(endsProcess && one.IsOfCheck))];
        var affectsLinks = LinkFaults.HasFlag(kind);

        // A group is separated from all machines, also from those that the options don't list.
        var ends = (Has(FaultPatterns.Groups) ? _world.Machines.Where(static one => one.IsAlive) : machines)
            .Select(static machine => machine.Name).Concat(IncludesTest ? [_world.Test.Name] : []).ToList();
        if (machines.Length == 0 || (affectsLinks && ends.Count < 2))
        {
            return null;
        }

        var target = call?.Machine is { IsAlive: true } calling && !(endsProcess && calling.IsOfCheck)
            ? calling
            : machines[_world.Fault("fault.machine", machines.Length)];
        ends.Remove(target.Name);
        var routes = affectsLinks ? DrawRoutes(target.Name, ends, call?.Peer) : [];
        var isInstant = kind == Disturbances.Reset
            || (Crashes.HasFlag(kind) && (!Has(FaultPatterns.Downtime) || _world.Fault("fault.down", 4) == 0));
        return new MachineFault(kind, target, routes, isInstant ? TimeSpan.Zero : DrawDuration(isAimed));
    }

    /// <remarks>Each point gets few tries, and the longest fault expires the most timeouts and leases.</remarks>
    private TimeSpan DrawDuration(bool isAimed) => isAimed && _world.Fault("fault.longest", 2) == 1
        ? _options.Durations.Max()
        : _options.Durations[_world.Fault("fault.lasts", _options.Durations.Count)];

    /// <summary>Chooses the links from one side of a fault to the other. The target is on either side.</summary>
    /// <param name="target">The machine of the fault.</param>
    /// <param name="others">The other machines whose links the fault may affect.</param>
    /// <param name="peer">The machine to which the target is about to send; null for none.</param>
    private Route[] DrawRoutes(string target, List<string> others, string? peer)
    {
        var shape = Has(FaultPatterns.Groups) ? (Shape)_world.Fault("fault.shape", 3) : Shape.Pair;
        var opposite = others.Find(other => other == peer) ?? others[_world.Fault("fault.other", others.Count)];
        List<string> near = [target];
        List<string> far = [opposite];
        foreach (var other in shape == Shape.Pair ? [] : others.Except([opposite]))
        {
            var joinsTarget = shape == Shape.Group && _world.Fault("fault.side", 2) == 1;
            (joinsTarget ? near : far).Add(other);
        }

        var isReversed = (Has(FaultPatterns.Groups) || IncludesTest) && _world.Fault("fault.reversed", 2) == 1;
        var (from, to) = isReversed ? (far, near) : (near, far);
        return [.. from.SelectMany(sender => Route.Outbound(sender, to))];
    }

    private Task InjectAsync(MachineFault fault)
    {
        _world.Tally.Injected.Add($"{fault.Kind}", 1);
        _world.Tally.Disturbances.Add(_label, 1);
        return fault.InjectAsync(_world, () => _world.Delay(fault.Duration));
    }

    /// <summary>The links that a network fault affects.</summary>
    private enum Shape
    {
        /// <summary>The link between the target and one other machine.</summary>
        Pair = 0,

        /// <summary>All links of the target.</summary>
        Isolation = 1,

        /// <summary>All links between the target's group and the other machines.</summary>
        Group = 2,
    }
}
