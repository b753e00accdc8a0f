using System.Diagnostics;
using System.Reflection;

namespace Vigil.Sim.Engine;

/// <summary>An escape from the simulation, recognized by its stack trace.</summary>
/// <param name="Words">Describes the code that escaped, and what to write instead.</param>
/// <param name="IsWakeUp">True when a continuation runs on another thread, which may be where it belongs.</param>
internal sealed record Exit(string Words, bool IsWakeUp)
{
    /// <summary>The methods by which .NET runs continuations.</summary>
    private static readonly string[] WakeUps =
    [
        "RunContinuations", "QueueContinuation", "SignalCompletion", "InvokeContinuation",
        "UnsafeQueueSetCompletionAndInvokeContinuation",
    ];

    /// <summary>Where to look when code resumes on another thread.</summary>
    public const string Hint = "Look for ConfigureAwait(false), and for methods that use it: SemaphoreSlim.WaitAsync "
        + "with a token or a timeout, ReadAllAsync of a channel, Task.WhenEach, "
        + "WhenAll over sources that continue asynchronously.";

    /// <summary>What to do with code that can't be changed.</summary>
    public const string OtherMode = "Machines run any code in a [Simulated] test that takes a SimWorld, and under "
        + "Schedules.CheckMachinesAsync.";

    /// <summary>Describes why a stack has queued work or set a timer; null if no code of the test can notice.</summary>
    public static Exit? Of(StackTrace stack, bool isTimer)
    {
        // From the innermost frame outwards: the listener, then .NET, then the code that called it.
        var methods = stack.GetFrames().Select(static frame => frame.GetMethod())
            .SkipWhile(static method => !CodeNames.IsOfFramework(method)).ToArray();
        var inside = methods.TakeWhile(CodeNames.IsOfFramework).OfType<MethodBase>().ToArray();
        var caller = methods.Skip(inside.Length).FirstOrDefault();
        var where = caller is null || CodeNames.IsOfSimulation(caller) ? "Code" : CodeNames.Of(caller);
        var by = inside.Length == 0 ? "" : Name(inside[^1]);
        var isWakeUp = !isTimer && Array.Exists(inside, static method => WakeUps.Contains(method.Name));

        // A channel uses the pool to unlink a canceled call, which it would skip anyway.
        var isCleanup = !isTimer && !isWakeUp && Array.Exists(inside, IsOfChannel)
            && Array.Exists(inside, static method => method.DeclaringType == typeof(CancellationTokenSource));
        return isCleanup ? null : new Exit(
            isWakeUp
                ? $"{where} resumed on another thread after {by}. {Hint}"
                : $"{where} leaves the simulation through {by}. {Instead(by, isTimer)}",
            isWakeUp);
    }

    private static bool IsOfChannel(MethodBase method) =>
        method.DeclaringType?.Namespace == typeof(System.Threading.Channels.Channel).Namespace;

    private static string Instead(string by, bool isTimer) => by switch
    {
        _ when isTimer => "Use process.Clock for time: pass it as the TimeProvider, as in "
            + "Task.Delay(time, clock) and clock.CreateTimer.",
        "Task.ContinueWith" => "Await the task instead.",
        "CancellationTokenSource.CancelAsync" => "Call Cancel instead.",
        _ => "Use process.Spawn instead, or pass the service an ISpawner.",
    };

    private static string Name(MethodBase method)
    {
        var type = method.DeclaringType?.Name.Split('`')[0] ?? "";
        return method.IsConstructor || method.Name is "TimerSetup" or "InitializeWithTimer"
            ? $"new {type}"
            : $"{type}.{method.Name}";
    }
}
