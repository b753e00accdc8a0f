using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Names work items of the thread pool as their author would.</summary>
/// <remarks>Keeps no references to types, so that assemblies loaded for a single execution can be unloaded.</remarks>
internal static class WorkNames
{
    private static readonly ConditionalWeakTable<Type, string> OfTypes = [];
    private static readonly ConditionalWeakTable<MethodInfo, string> OfMethods = [];

    /// <summary>The async method that resumes, the method that is run, or the type of the item.</summary>
    public static string Of(object item) =>
        item is Task task && ActionOf(task) is { } action
            ? OfMethods.GetOrAdd(
                action.Method,
                static method => method.Module == typeof(WorkNames).Module ? "the test" : CodeNames.Of(method))
            : OfTypes.GetOrAdd(item.GetType(), static (type, item) => OfType(type, item), item);

    private static string OfType(Type type, object item) =>
        CodeNames.OfContinuation(item) is { Length: > 0 } name ? name : type.Name.Split('`')[0];

    /// <summary>The delegate that a task runs; null for an async method or a task without code.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_action")]
    public static extern ref Delegate? ActionOf(Task task);
}
