using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>Begins faults at the messages of the clients: where the search aims, or at random.</summary>
/// <param name="context">The state of the script.</param>
/// <param name="aiming">Records the calls, and knows the aimed fault.</param>
internal sealed class CallFaults(FaultContext context, FaultAiming aiming)
{
    private const string Site = "etcd.message";

    /// <summary>The most faults in one script, so that retries succeed eventually.</summary>
    private const int MaxFaults = 3;

    /// <summary>The time in which a second fault can hit the recovery from the aimed fault.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(10);

    /// <summary>A client that is idle for longer has finished handling its last message.</summary>
    private static readonly TimeSpan MaxHandlerWait = TimeSpan.FromSeconds(2);

    private readonly List<Task> _running = [];

    /// <summary>The clients with faults at a message of a watch. They need none at its periodic checks.</summary>
    private readonly HashSet<ClientView> _aimedWatches = [];
    private List<CallFault> _faults = [.. CallFault.All.Where(static fault => fault.Combines)];
    private int _messagesPerFault;
    private int _firstStep;
    private MessageMoment? _onlyMoment;

    /// <summary>Whether the script should have no other faults, whose recovery could repair the damage.</summary>
    public bool IsAlone { get; private set; } = !aiming.IsSampled;

    /// <summary>Completes when the aimed fault has ended, or at once if it has not begun.</summary>
    public Task Aimed { get; private set; } = Task.CompletedTask;

    /// <summary>Begins to inject faults.</summary>
    public void Start()
    {
        _faults.RemoveAll(fault => !context.Allows(fault.Enabled));
        if (!aiming.IsSampled)
        {
            context.Calls.OnMessage = Aim;
        }
        else if (_faults is not [] && context.OnceIn($"{Site}.on", 2))
        {
            StartSampling();
        }
    }

    /// <summary>Waits for the aimed fault's call, stops injecting faults, and waits for the current faults.</summary>
    public async Task StopAsync()
    {
        if (!aiming.IsSampled)
        {
            await context.WaitAsync(() => aiming.HasHit, context.Calls.Times.Long);
            await Aimed;
        }

        context.Calls.OnMessage = null;
        foreach (var fault in _running)
        {
            await fault;
        }
    }

    private void StartSampling()
    {
        // Sparse faults reach the late messages of a busy client.
        _messagesPerFault = context.Choose($"{Site}.density", 8, 4, 16, 64);
        context.Calls.OnMessage = Sample;
        if (context.OnceIn($"{Site}.alone", 3))
        {
            // One kind of fault recurs at one moment, from a step on. Later writes then rarely hide its damage.
            IsAlone = true;
            _faults = [context.Choose($"{Site}.only-kind", _faults)];
            var moments = Array.FindAll(Enum.GetValues<MessageMoment>(), one => _faults[0].Moments.HasFlag(one));
            _onlyMoment = context.Choose($"{Site}.only-moment", moments);
            _firstStep = context.World.Fault($"{Site}.first-step", context.StepsLeft);
            _messagesPerFault = 2;
        }
    }

    private void Aim(CallMessage message)
    {
        if (aiming.HasHit || message.Name(context.Data?.Prefix) is not { } name)
        {
            return;
        }

        if (message.Moment == MessageMoment.AfterResponse)
        {
            FollowHandler(message);
        }

        if (message.Call.Method == EtcdMessages.WatchMethod)
        {
            _aimedWatches.Add(message.Client);
        }
        else if (message.IsOfWatchCheck && _aimedWatches.Contains(message.Client))
        {
            return;
        }

        var fitting = CallFault.All.Index()
            .Where(fault => fault.Item.Fits(message, context.Aimable))
            .Where(fault => !fault.Item.IsRedundant(message, context.Aimable))
            .Aggregate(0UL, static (bits, fault) => bits | (1UL << fault.Index));
        if (fitting != 0)
        {
            // The search will aim a fault here, even if this execution only records the call.
            context.Calls.Expectations.CountFault();
        }

        if (aiming.RecordAndTryHit(name, fitting) && aiming.Fault is { } index)
        {
            context.IsLong = aiming.IsInRound("aim.long", static round => round != 1);
            var injected = Begin(CallFault.All[index], message);
            Aimed = context.World.Test.Spawn(Site, () => FollowAsync(CallFault.All[index], injected));
        }
    }

    /// <summary>Treats each following step of the client as a moment of the message.</summary>
    private void FollowHandler(CallMessage message)
    {
        var (scheduler, process) = (context.World.Scheduler, message.Client.Machine.Process);
        var (step, last) = (0, scheduler.Now);
        process.OnWork = () =>
        {
            if (context.Calls.OnMessage != Aim || scheduler.Now - last > MaxHandlerWait)
            {
                process.OnWork = null;
                return;
            }

            last = scheduler.Now;
            Aim(message with { Moment = MessageMoment.InHandler, Step = ++step });
        };
    }

    /// <summary>Waits for the aimed fault. In its last round, random faults can hit the recovery.</summary>
    private async Task FollowAsync(CallFault fault, Task injected)
    {
        await injected;
        context.IsLong = false;
        if (fault.Enabled != EtcdFaults.ClockJump && aiming.IsInRound("aim.follows", static round => round > 1))
        {
            _messagesPerFault = 4;
            context.Calls.OnMessage = Sample;
            await context.WaitAsync(() => _running.Count > 1, RecoveryTime);
            context.Calls.OnMessage = null;
        }
    }

    private void Sample(CallMessage message)
    {
        if (_running.Count < MaxFaults && context.Position >= _firstStep
            && (_onlyMoment ?? message.Moment) == message.Moment
            && _faults.FindAll(fault => fault.Fits(message, context.Aimable)) is [_, ..] fitting
            && context.OnceIn($"{Site}.{message.Moment}", _messagesPerFault))
        {
            _ = Begin(context.Choose($"{Site}{_running.Count}.kind", fitting), message);
        }
    }

    private Task Begin(CallFault fault, CallMessage message)
    {
        var site = $"{Site}{_running.Count}";
        message.Pipe?.Hold();

        // The handler must take no further step before the fault begins.
        var held = message.Moment == MessageMoment.InHandler ? message.Client.Machine.Process : null;
        held?.Pause();
        _running.Add(context.World.Test.Spawn(Site, async () =>
        {
            held?.Resume();
            if (message.Moment == MessageMoment.AfterResponse)
            {
                await context.World.Delay(TimeSpan.FromMilliseconds(context.Choose($"{site}.after", 1, 1, 30)));
            }

            await fault.InjectAsync(new CallInjection(context, message, site));
            message.Pipe?.Release();
        }));
        return _running[^1];
    }
}
