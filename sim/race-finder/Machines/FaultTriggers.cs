using System.Text;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Stops a thread before a send, a file change or a database command, so that a fault begins there.</summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
/// <param name="scheduler">Passes the turn between threads.</param>
/// <param name="host">The machines.</param>
/// <param name="plan">Has the point to aim at, and collects the points that are seen.</param>
internal sealed class FaultTriggers(ThreadScheduler scheduler, MachineHost host, ExecutionPlan plan)
{
    /// <summary>A fault that is not aimed comes before one of the next 2 to the power of this calls.</summary>
    private const int CallScales = 7;

    private readonly List<(Func<SimMachine, bool> IsNow, TaskCompletionSource<SimMachine> Call)> _awaited = [];
    private readonly List<(int Number, TimeSpan End, Func<SimMachine, bool> Counts)> _disturbances = [];
    private readonly Dictionary<CallSite, int> _occurrences = [];
    private readonly TaskCompletionSource<ProgramCall> _aimed = new();

    /// <inheritdoc cref="IProgramHost.BeginDisturbance"/>
    public Task<ProgramCall>? BeginDisturbance(int number, DisturbanceOptions options, Func<SimMachine, bool> counts)
    {
        _disturbances.Add((number, scheduler.Scheduler.Now + options.QuietMax, counts));
        if (plan.FaultPoint is not { } point || point.Site.Disturbance != number)
        {
            return null;
        }

        scheduler.Scheduler.Choices.Repeat(point.ToChoice());
        return _aimed.Task;
    }

    /// <inheritdoc cref="IProgramHost.BeforeCallAsync"/>
    public Task<SimMachine> BeforeCallAsync(Func<SimMachine, bool> counts)
    {
        var moment = Moment.Draw(scheduler.Scheduler.Choices, "fault.call", CallScales);
        _awaited.Add((machine => counts(machine) && moment.IsNow(), new TaskCompletionSource<SimMachine>()));
        return _awaited[^1].Call.Task;
    }

    /// <summary>Called before a thread sends data to another machine.</summary>
    /// <param name="me">The thread that has the turn.</param>
    /// <param name="peer">The other machine.</param>
    /// <param name="data">The beginning of the data.</param>
    public void BeforeSend(ControlledThread me, string peer, ReadOnlySpan<byte> data) =>
        BeforeCall(me, $"send {peer}", RouteOf(data), peer);

    /// <summary>Called before a thread sends data or changes a file.</summary>
    /// <param name="me">The thread that has the turn.</param>
    /// <param name="operation">What the thread does.</param>
    /// <param name="target">The file or route. Names that differ only in digits count as the same.</param>
    /// <param name="peer">The receiver of the data; null for a file.</param>
    public void BeforeCall(ControlledThread me, string operation, string target, string? peer = null)
    {
        if (host.Current is not { Machine: var machine } || !host.MayWait(me))
        {
            return;
        }

        if (IsAimedAt(CountCall(machine, operation, target)))
        {
            Trigger(me, new ProgramCall(machine, peer), _aimed);
        }
        else if (_awaited.FindIndex(one => one.IsNow(machine)) is var place and >= 0)
        {
            var call = _awaited[place].Call;
            _awaited.RemoveAt(place);
            Trigger(me, machine, call);
        }
    }

    /// <summary>Called before a thread runs a database command, such as a commit.</summary>
    /// <remarks>Only an aimed fault starts before a command.</remarks>
    public void BeforeCommand(ControlledThread me, string text)
    {
        if (host.Current is { Machine: var machine } && host.MayWait(me)
            && IsAimedAt(CountCall(machine, "command", text)))
        {
            Trigger(me, new ProgramCall(machine), _aimed);
        }
    }

    /// <summary>The method and the first path segment of an HTTP/1 request; empty for any other data.</summary>
    /// <remarks>Later segments often have IDs, which differ between executions.</remarks>
    private static string RouteOf(ReadOnlySpan<byte> data)
    {
        var methodLength = data.IndexOfAnyExceptInRange((byte)'A', (byte)'Z');
        if (methodLength < 1 || !data[methodLength..].StartsWith(" /"u8))
        {
            return "";
        }

        var pathStart = methodLength + 2;
        return Encoding.Latin1.GetString(data[..(pathStart + Math.Max(0, data[pathStart..].IndexOfAny("/? "u8)))]);
    }

    private static ulong Hash(string machine, string operation, string target) =>
        $"{machine} {operation} ".Concat(target.Where(static letter => !char.IsAsciiDigit(letter)))
            .Aggregate(0UL, static (hash, letter) => StepId.Mix(hash, letter));

    private bool IsAimedAt(List<InjectionPoint> points) => plan.FaultPoint is { } aim && points.Contains(aim);

    /// <summary>Counts a call, and returns its injection point in each current disturbance.</summary>
    private List<InjectionPoint> CountCall(SimMachine machine, string operation, string target)
    {
        var seen = host.World.Tally.HasInjected ? null : plan.SeenPoints;
        List<InjectionPoint> points = [];
        if (seen is null && (plan.FaultPoint is null || _aimed.Task.IsCompleted))
        {
            return points;
        }

        foreach (var (number, end, counts) in _disturbances)
        {
            if (scheduler.Scheduler.Now < end && counts(machine))
            {
                var site = new CallSite(number, Hash(machine.Name, operation, target));
                var occurrence = _occurrences[site] = _occurrences.GetValueOrDefault(site) + 1;
                seen?.Add(site, occurrence);
                points.Add(new InjectionPoint(site, occurrence));
            }
        }

        return points;
    }

    private void Trigger<T>(ControlledThread me, T call, TaskCompletionSource<T> waiting)
    {
        _ = host.World.Test.Spawn("fault", () => Task.FromResult(waiting.TrySetResult(call)));

        // Time passes only after the fault has begun.
        scheduler.Wait(me, "a fault", milliseconds: 1);
    }
}
