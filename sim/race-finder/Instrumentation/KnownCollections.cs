using dnlib.DotNet;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Recognizes calls to collections that touch only the contents: they use no comparer, delegate or other collection.
/// </summary>
internal static class KnownCollections
{
    /// <summary>Methods of collections that never compare their items.</summary>
    private static readonly HashSet<string> Plain = new(StringComparer.Ordinal)
    {
        "System.Collections.Generic.List`1::Add", "System.Collections.Generic.List`1::get_Item",
        "System.Collections.Generic.List`1::set_Item", "System.Collections.Generic.List`1::get_Count",
        "System.Collections.Generic.List`1::Clear", "System.Collections.Generic.List`1::RemoveAt",
        "System.Collections.Generic.Queue`1::Enqueue", "System.Collections.Generic.Queue`1::Dequeue",
        "System.Collections.Generic.Queue`1::get_Count", "System.Collections.Generic.Queue`1::Peek",
        "System.Collections.Generic.Stack`1::Push", "System.Collections.Generic.Stack`1::Pop",
        "System.Collections.Generic.Stack`1::get_Count", "System.Collections.Generic.Stack`1::Peek",
    };

    /// <summary>Methods of collections that do, if their keys are numbers or strings.</summary>
    private static readonly HashSet<string> Keyed = new(StringComparer.Ordinal)
    {
        "System.Collections.Generic.Dictionary`2::Add", "System.Collections.Generic.Dictionary`2::ContainsKey",
        "System.Collections.Generic.Dictionary`2::get_Item", "System.Collections.Generic.Dictionary`2::set_Item",
        "System.Collections.Generic.Dictionary`2::get_Count", "System.Collections.Generic.Dictionary`2::Remove",
        "System.Collections.Generic.Dictionary`2::TryAdd",
        "System.Collections.Generic.HashSet`1::Add", "System.Collections.Generic.HashSet`1::Contains",
        "System.Collections.Generic.HashSet`1::Remove", "System.Collections.Generic.HashSet`1::get_Count",
    };

    /// <summary>Whether a call is one of these.</summary>
    public static bool Has(IMethod called)
    {
        var name = $"{called.DeclaringType.ScopeType?.FullName}::{called.Name}";
        return called.DeclaringType.TryGetGenericInstSig()?.GenericArguments is { } types
            && (called.Name == ".ctor" ? called.MethodSig.Params.Count == 0
                : Plain.Contains(name) || (Keyed.Contains(name) && IsKey(types[0])));
    }

    private static bool IsKey(TypeSig type) => type.ElementType.IsPrimitive() || type.ElementType == ElementType.String;
}
