using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Concurrency;

/// <summary>A delegate of any signature. Its result is awaited if it follows the awaitable pattern.</summary>
internal sealed class Function(Delegate target)
{
    /// <summary>Stands for the result of a function that returns nothing.</summary>
    public static readonly object Void = new();

    private static readonly ConditionalWeakTable<Type, Signature> Signatures = [];

    private readonly Signature _signature = Signatures.GetOrAdd(target.GetType(), static type => new Signature(type));

    /// <summary>The types of its parameters.</summary>
    public Type[] Parameters => _signature.Parameters;

    /// <summary>The type of its result, after any awaits.</summary>
    public Type Result => _signature.Result;

    /// <summary>Calls the delegate with as many of the arguments as it takes.</summary>
    public async ValueTask<object?> InvokeAsync(object?[] arguments)
    {
        var result = _signature.Invoke.Invoke(target, arguments.AsSpan(0, Parameters.Length));
        foreach (var pattern in _signature.Awaits)
        {
            result = await new Awaiter(pattern, pattern.GetAwaiter.Invoke(result));
        }

        return Result == typeof(void) ? Void : result;
    }

    private static MethodInfo MethodOf(Type type, string name) =>
        type.GetMethod(name) ?? throw new MissingMethodException(type.Name, name);

    private sealed record AwaitPattern(MethodInvoker GetAwaiter, MethodInvoker IsCompleted, MethodInvoker GetResult);

    private sealed class Signature
    {
        public Signature(Type type)
        {
            var invoke = MethodOf(type, "Invoke");
            Invoke = MethodInvoker.Create(invoke);
            Parameters = Array.ConvertAll(invoke.GetParameters(), static parameter => parameter.ParameterType);
            var result = invoke.ReturnType;
            while (result.GetMethod("GetAwaiter", Type.EmptyTypes) is { } getAwaiter)
            {
                var getResult = MethodOf(getAwaiter.ReturnType, "GetResult");
                Awaits.Add(new AwaitPattern(
                    MethodInvoker.Create(getAwaiter),
                    MethodInvoker.Create(MethodOf(getAwaiter.ReturnType, "get_IsCompleted")),
                    MethodInvoker.Create(getResult)));
                result = getResult.ReturnType;
            }

            Result = result;
        }

        public MethodInvoker Invoke { get; }

        public Type[] Parameters { get; }

        public List<AwaitPattern> Awaits { get; } = [];

        public Type Result { get; }
    }

    private sealed class Awaiter(AwaitPattern pattern, object? inner) : INotifyCompletion
    {
        public bool IsCompleted => pattern.IsCompleted.Invoke(inner) is true;

        public Awaiter GetAwaiter() => this;

        public object? GetResult() => pattern.GetResult.Invoke(inner);

        public void OnCompleted(Action continuation) => ((INotifyCompletion?)inner)?.OnCompleted(continuation);
    }
}
