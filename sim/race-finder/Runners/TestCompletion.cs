using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>Waits for the end of a test, whatever its method returns.</summary>
internal static class TestCompletion
{
    private const string FSharpAsync = "Microsoft.FSharp.Control.FSharpAsync";

    /// <summary>Runs a test, and waits for its end.</summary>
    /// <param name="method">The test.</param>
    /// <param name="run">Calls the method, and returns its result.</param>
    public static Task AwaitAsync(MethodInfo method, Func<object?> run) =>
        method.ReturnType == typeof(void) && method.IsDefined(typeof(AsyncStateMachineAttribute))
            ? AsyncVoidContext.RunAsync(() => run())
            : AwaitAsync(run());

    /// <summary>Waits for the result of a method. A result that can't be awaited is ignored.</summary>
    /// <exception cref="NotSupportedException">The result can be awaited, but its type is not supported.</exception>
    public static async Task AwaitAsync(object? result) => await (TaskOf(result) ?? Task.CompletedTask);

    /// <returns>Null if the result can't be awaited.</returns>
    private static Task? TaskOf(object? result) => result switch
    {
        null => null,
        Task task => task,
        ValueTask value => value.AsTask(),
        _ => TaskOf(result, result.GetType()),
    };

    private static Task? TaskOf(object result, Type type)
    {
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        if (definition == typeof(ValueTask<>))
        {
            return type.GetMethod(nameof(ValueTask.AsTask))?.Invoke(result, null) as Task;
        }

        // By name, because each test assembly brings its own FSharp.Core. An F# async only runs when it is started.
        if (definition.FullName == $"{FSharpAsync}`1")
        {
            var start = type.Assembly.GetType(FSharpAsync)?.GetMethod("StartAsTask");
            return start?.MakeGenericMethod(type.GenericTypeArguments).Invoke(null, [result, null, null]) as Task;
        }

        return type.GetMethod(nameof(Task.GetAwaiter), []) is null
            ? null
            : throw new NotSupportedException($"The test returns a {type}, which is not supported: return a Task.");
    }
}
