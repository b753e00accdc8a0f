using System.Reflection;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;

namespace Vigil.Sim.Engine;

/// <summary>Describes where an unfinished task waits, and for what.</summary>
/// <remarks>
/// For reports only: it inspects internals of .NET and of compiled code, and says less if these change.
/// </remarks>
internal static class WaitDescription
{
    /// <summary>The maximum number of nested async methods to follow.</summary>
    private const int MaxDepth = 12;

    private const BindingFlags Fields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Describes the wait: the methods from the outermost, and what the innermost waits for.</summary>
    /// <param name="task">The task; null when it was never started.</param>
    /// <param name="nameOf">Names the method of a state machine; null for its name alone. Empty omits it.</param>
    public static string Describe(Task? task, Func<object, string>? nameOf = null)
    {
        List<string> methods = [];
        object? at = task;
        for (var depth = 0; depth < MaxDepth && MachineOf(at) is { } machine; depth++)
        {
            var type = machine.GetType();
            if (!CodeNames.IsSimulator(type.Assembly.GetName().Name))
            {
                methods.Add(nameOf?.Invoke(machine) ?? CodeNames.Of(type));
            }

            at = AwaitedBy(machine);
        }

        methods.RemoveAll(static name => name.Length == 0);
        var where = methods.Count == 0 ? "" : $"in {string.Join(" > ", methods)} ";
        return at switch
        {
            null when task is null => "has not started",
            null => $"waits {where}for an unknown awaitable",
            Task { IsCompleted: true } =>
                $"waits {where}for {Name(at)}, which has completed, but the code did not resume in the simulation",
            _ => $"waits {where}for {Name(at)}",
        };
    }

    /// <summary>A task, what it awaits, what that awaits, and so on.</summary>
    public static IEnumerable<object> ChainOf(object? task)
    {
        var at = task;
        for (var depth = 0; depth < MaxDepth && at is not null; depth++)
        {
            yield return at;
            at = MachineOf(at) is { } machine ? AwaitedBy(machine) : null;
        }
    }

    /// <summary>The state machine of an async method's task; null for anything else.</summary>
    public static object? MachineOf(object? task) => task switch
    {
        null => null,
        IAsyncStateMachine iterator => iterator,
        _ => task.GetType().GetField("StateMachine", Fields)?.GetValue(task) as IAsyncStateMachine,
    };

    /// <summary>What a state machine waits for. Only the awaiter in use is set.</summary>
    private static object? AwaitedBy(object machine) => machine.GetType().GetFields(Fields)
        .Where(static field => field.Name.StartsWith("<>u__", StringComparison.Ordinal))
        .Select(field => Awaited(field.GetValue(machine)))
        .FirstOrDefault(static awaited => awaited is not null);

    private static object? Awaited(object? awaiter)
    {
        if (awaiter is null or Task or IAsyncStateMachine || !awaiter.GetType().IsValueType)
        {
            return awaiter is Task or IAsyncStateMachine or IValueTaskSource || IsSource(awaiter) ? awaiter : null;
        }

        return awaiter.GetType().GetFields(Fields)
            .Where(static field => !field.FieldType.IsPrimitive && !field.FieldType.IsEnum)
            .Select(field => Awaited(field.GetValue(awaiter)))
            .FirstOrDefault(static awaited => awaited is not null);
    }

    private static bool IsSource(object? awaited) => awaited is not null && Array.Exists(
        awaited.GetType().GetInterfaces(),
        static one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IValueTaskSource<>));

    private static string Name(object awaited)
    {
        var type = awaited.GetType();
        var name = type.Name.Split('`')[0];
        return name switch
        {
            nameof(Task) when typeof(Task).GetField("m_action", Fields)?.GetValue(awaited) is not null => "Task.Run",
            nameof(Task) => "a TaskCompletionSource",
            "UnwrapPromise" => "Task.Run",
            "TaskNode" => "SemaphoreSlim.WaitAsync",
            "DelayPromise" or "DelayPromiseWithCancellation" => "Task.Delay",
            "CancellationPromise" => "Task.WaitAsync",
            _ when name.StartsWith("WhenAll", StringComparison.Ordinal) => "Task.WhenAll",
            "CompleteOnInvokePromise" or "TwoTaskWhenAnyPromise" => "Task.WhenAny",
            _ when name.StartsWith("Continuation", StringComparison.Ordinal) => "Task.ContinueWith",
            _ when type.Namespace == "System.Threading.Channels" => "a channel",
            _ => name,
        };
    }
}
