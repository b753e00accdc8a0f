using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>Discards what a test writes to xunit's output, which would be the same thousands of times.</summary>
internal class SilentOutput : DispatchProxy
{
    /// <summary>Creates an object for one of xunit's interfaces, of whichever version.</summary>
    public static object Of(Type type) => Create(type, typeof(SilentOutput));

    /// <summary>Returns true where xunit would tell the caller to continue.</summary>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod?.ReturnType == typeof(string) ? ""
        : targetMethod?.ReturnType == typeof(bool) ? true
        : null;
}
