using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Tells what machines do besides messages and files: requests, database commands, pauses of their threads, and tasks
/// that overtake each other. Their steps would be too many.
/// </summary>
/// <param name="scheduler">The scheduler of the execution.</param>
/// <param name="tell">Called with the machine and the text of each line.</param>
internal sealed class MachineNarrator(Scheduler scheduler, Action<string, string> tell) : IStepObserver
{
    /// <summary>The answers of <see cref="IsOwn"/>. Each async method has a task type of its own.</summary>
    private static readonly ConditionalWeakTable<Type, StrongBox<bool>> OwnTasks = [];

    /// <summary>The tasks of the user's code that have not started, in the order in which they were queued.</summary>
    private readonly List<(object Task, string Machine, MethodInfo Code)> _queued = [];
    private readonly OrderedDictionary<Task, SimProcess> _tasks = new(ReferenceEqualityComparer.Instance);
    private string _machine = "";

    /// <summary>The packages that are instrumented for it.</summary>
    public static IReadOnlyList<string> Assemblies { get; } =
        ["Microsoft.AspNetCore.Hosting", "Microsoft.EntityFrameworkCore.Relational", "Dapper"];

    /// <inheritdoc/>
    public void Began(Step step)
    {
        _machine = step.Lane.Process.Name;
        if (step.State is Wakeup { IsPause: true, What: [_, ..] what })
        {
            tell(_machine, $"continues: {what}");
        }

        if (_queued.FindIndex(one => one.Task == step.State) is var place and >= 0)
        {
            var (task, machine, code) = _queued[place];
            _tasks.TryAdd((Task)task, step.Lane.Process);
            _queued.RemoveAt(place);
            if (_queued.Take(place).Any(earlier => earlier.Machine == machine && earlier.Code == code))
            {
                tell(machine, $"{TraceLine.Overtakes}an earlier task that also runs {Narrator.NameOf(code)}");
            }
        }
    }

    /// <inheritdoc/>
    public void Queued(object item)
    {
        if (item is Task && WaitDescription.MachineOf(item) is null && WorkCode.Of(item) is var (code, owner)
            && owner == item && TestLoadContext.IsOwn(code.Module.Assembly))
        {
            _queued.Add((item, _machine, code));
        }
    }

    /// <inheritdoc/>
    public void Using(object? owner, SharedUse use, string what)
    {
        if (use.IsCommand)
        {
            tell(_machine, what);
        }
    }

    /// <inheritdoc/>
    /// <remarks>Plain HTTP/1 is told by the network, which can read it.</remarks>
    public void Serving(object context)
    {
        if (context.Get("HttpContext")?.Get("Request") is { } request
            && (request.Get("IsHttps") is true || request.Get("Protocol") is "HTTP/2"))
        {
            tell(_machine, $"serves {request.Get("Method")} {request.Get("Path")?.Get("Value")}");
        }
    }

    /// <inheritdoc/>
    public void Stopping(Wakeup wakeup)
    {
        if (wakeup.IsPause)
        {
            tell(_machine, $"{TraceLine.Paused}before {UserStack.DescribePause(wakeup)}");
        }
    }

    /// <summary>Called when the task of an async method is about to resume.</summary>
    public int Resuming(object task)
    {
        if (IsOwn(task) && scheduler.Current is { } lane)
        {
            _tasks.TryAdd((Task)task, lane.Process);
        }

        return Controller.Passes;
    }

    /// <inheritdoc/>
    /// <remarks>Tells where the user's tasks wait. The message of a hang has the wait of the test itself.</remarks>
    public void Over(bool isComplete)
    {
        foreach (var (process, main) in ControlledThreads.Machines?.Programs ?? [])
        {
            _tasks.TryAdd(main ?? Task.CompletedTask, process);
        }

        var waiting = _tasks.Select(static one => (Task: Narrator.ResultOf(one.Key) ?? one.Key, Process: one.Value))
            .Where(static one => !one.Task.IsCompleted && one.Process.IsAlive)
            .Select(static one => (one.Task, one.Process, Chain: WaitDescription.ChainOf(one.Task).ToList())).ToList();
        var awaited = waiting.SelectMany(static one => one.Chain.Skip(1))
            .Concat(WaitDescription.ChainOf(ControlledThreads.TestBody)).ToHashSet(ReferenceEqualityComparer.Instance);
        foreach (var (machine, wait) in waiting
            .Where(one => !awaited.Contains(one.Task) && one.Chain.Any(IsOwn))
            .Select(static one => (one.Process.Name, WaitDescription.Describe(one.Task, NameIfOwn))).Distinct())
        {
            tell(machine, Narrator.Still + wait);
        }
    }

    /// <summary>Whether a task is that of an async method in the user's code.</summary>
    public static bool IsOwn(object task) => OwnTasks.GetOrAdd(
        task.GetType(),
        static (_, task) => new(
            WaitDescription.MachineOf(task) is { } method && TestLoadContext.IsOwn(method.GetType().Assembly)),
        task).Value;

    private static string NameIfOwn(object method) => IsOwn(method) ? SourceLines.OfStateMachine(method) : "";
}
