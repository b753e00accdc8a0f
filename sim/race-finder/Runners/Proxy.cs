using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>Implements an interface of a test framework, of whichever version, by a function.</summary>
internal class Proxy : DispatchProxy
{
    private Func<MethodInfo, object?[], object?>? _answer;

    /// <summary>Creates an object.</summary>
    /// <param name="type">The interface.</param>
    /// <param name="answer">Answers each call. Null stands for the default value of any type.</param>
    public static object Of(Type type, Func<MethodInfo, object?[], object?>? answer = null)
    {
        var made = (Proxy)Create(type, typeof(Proxy));
        made._answer = answer;
        return made;
    }

    /// <inheritdoc/>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod is null ? null
        : _answer?.Invoke(targetMethod, args ?? [])
            ?? (targetMethod.ReturnType is { IsValueType: true } type && type != typeof(void)
                ? Activator.CreateInstance(type)
                : null);
}
