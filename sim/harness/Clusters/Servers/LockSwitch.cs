using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Lets other steps run each time that a process releases the lock of its store.</summary>
/// <remarks>
/// All steps run on one thread, so another step could enter a monitor that the interrupted step holds. A release under
/// such a monitor therefore doesn't switch.
/// </remarks>
internal static class LockSwitch
{
    private static readonly ConditionalWeakTable<Type, FieldInfo[]> Fields = [];

    /// <summary>Begins to switch at the releases of a store's lock.</summary>
    /// <param name="store">The store.</param>
    /// <param name="owner">The object whose fields lead to every monitor that callers of the store can hold.</param>
    /// <param name="process">The process of the store.</param>
    /// <param name="interruptions">Runs the other steps.</param>
    public static void Attach(WatchableStore store, object owner, SimProcess process, Interruptions interruptions)
    {
        var reachable = new HashSet<object>(ReferenceEqualityComparer.Instance);
        Collect(owner, reachable);
        var parts = reachable.ToArray();
        store.Lock.OnReleased += () =>
        {
            if (!Array.Exists(parts, Monitor.IsEntered))
            {
                interruptions.Interrupt(process);
            }
        };
    }

    private static void Collect(object? part, HashSet<object> parts)
    {
        if (part is not null && parts.Add(part))
        {
            Array.ForEach(Fields.GetValue(part.GetType(), FieldsOf), field => Collect(field.GetValue(part), parts));
        }
    }

    /// <summary>Returns the references of a type of the product; none for any other type.</summary>
    private static FieldInfo[] FieldsOf(Type type) =>
        type.Namespace?.Split('.') is ["Vigil", not ("Sim" or "Api"), ..]
            ? Array.FindAll(
                type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
                static field => !field.FieldType.IsValueType)
            : [];
}
