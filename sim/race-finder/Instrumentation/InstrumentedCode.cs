using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Knows which code reports what it touches.</summary>
/// <remarks>Called only by the thread that has the turn, and while assemblies are loaded.</remarks>
internal static class InstrumentedCode
{
    private static readonly HashSet<string> Names = new(StringComparer.Ordinal);

    /// <summary>Weak references, so that assemblies loaded for a single execution can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Assembly, StrongBox<bool>> Assemblies = [];

    /// <summary>The names of the assemblies that report what they touch, as one text.</summary>
    public static string All => $"all of {string.Join(' ', Names.Order(StringComparer.Ordinal))}";

    /// <summary>Adds assemblies that are instrumented to do so.</summary>
    /// <param name="names">Their names, without file extensions.</param>
    public static void Add(IEnumerable<string> names) => Names.UnionWith(names);

    /// <summary>Whether an assembly reports what it touches.</summary>
    public static bool Has(string name) => Names.Contains(name);

    /// <summary>What a work item of the pool touches besides what its code reports.</summary>
    public static Outside Of(object item)
    {
        if (item is Task task && WorkNames.ActionOf(task) is { } action)
        {
            return Tells(action.Method.Module.Assembly) ? Outside.Nothing : Outside.Anything;
        }

        var machine = Array.FindLast(
            item.GetType().GenericTypeArguments,
            static argument => argument.IsAssignableTo(typeof(IAsyncStateMachine)));
        return machine is not null ? Tells(machine.Assembly) ? Outside.Nothing : Outside.Anything
            : item.GetType().Namespace == typeof(Task).Namespace ? Outside.Tasks
            : Outside.Anything;
    }

    /// <summary>
    /// Whether an assembly reports what it touches. The code that runs the tests touches nothing but their tasks.
    /// </summary>
    private static bool Tells(Assembly assembly) => Assemblies.GetOrAdd(
        assembly,
        static assembly => new StrongBox<bool>(
            assembly.GetName().Name is { } name && (CodeNames.IsSimulator(name) || Has(name)))).Value;
}
