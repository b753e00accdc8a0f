using System.Reflection;
using System.Reflection.Emit;
using static Vigil.Sim.Engine.MethodBodies;
using Flow = System.Reflection.Emit.FlowControl;

namespace Vigil.Sim.Engine;

/// <summary>Proves from IL that no code can observe the order of the set or the dictionary in a field.</summary>
/// <remarks>
/// Every read of the field must go directly to a method whose result doesn't depend on the order. Any other use, such
/// as a copy to a variable, counts as an observation. Another field with the same collection is judged by itself.
/// </remarks>
internal static class HiddenOrder
{
    private const BindingFlags AllDeclared = HashRules.Declared | BindingFlags.Static;

    /// <summary>The methods that don't observe the order of their first operand.</summary>
    private static readonly string[] Unobserving =
    [
        "Add", "TryAdd", "Remove", "Clear", "UnionWith", "ExceptWith", "IntersectWith", "get_Item", "set_Item",
        "get_Count", "Count", "Contains", "ContainsKey", "ContainsValue", "TryGetValue", "GetValueOrDefault",
        "Any", "All",
    ];

    /// <summary>The methods that don't observe the order of any operand.</summary>
    private static readonly string[] Comparing = ["SetEquals", "IsSubsetOf", "IsSupersetOf", "Overlaps"];

    /// <summary>Whether a field has a set or a dictionary whose order no code observes through it.</summary>
    public static bool IsOf(FieldInfo field) =>
        field is { FieldType.IsGenericType: true, DeclaringType: { } owner } && !CodeNames.IsOfFramework(owner)
        && field.FieldType.GetGenericTypeDefinition() is var type
        && (type == typeof(HashSet<>) || type == typeof(Dictionary<,>))
        && IsNeverObserved(field, field.IsPrivate, followsGetter: true);

    private static bool IsNeverObserved(MemberInfo source, bool isPrivate, bool followsGetter) => (
        from type in FindUsers(source, isPrivate)
        from method in type.GetMethods(AllDeclared).Concat<MethodBase>(type.GetConstructors(AllDeclared))
        let body = InstructionsOf(method).ToList()
        from use in body.Index()
        where use.Item.Member?.HasSameMetadataDefinitionAs(source) == true && use.Item.Code != OpCodes.Stfld
        select (use.Item.Code == OpCodes.Ldfld || use.Item.Code.FlowControl == Flow.Call)
            && IsConsumedBlindly(body, use.Index + 1, above: 0, () => followsGetter && IsHiddenBy(method)))
        .All(static isBlind => isBlind);

    private static bool IsHiddenBy(MethodBase getter) =>
        !getter.IsVirtual && IsNeverObserved(getter, getter.IsPrivate, followsGetter: false);

    /// <summary>Lists the types whose code can use a member.</summary>
    private static IEnumerable<Type> FindUsers(MemberInfo member, bool isPrivate)
    {
        var (type, assembly) = (member.DeclaringType, member.Module.Assembly);
        while (type?.DeclaringType is { } outer)
        {
            (isPrivate, type) = (isPrivate || type.IsNestedPrivate, outer);
        }

        var name = assembly.GetName().Name;
        return isPrivate && type is not null ? WithNested(type) : AppDomain.CurrentDomain.GetAssemblies()
            .Where(one => one == assembly || Array.Exists(one.GetReferencedAssemblies(), used => used.Name == name))
            .SelectMany(static one => one.GetTypes());

        static IEnumerable<Type> WithNested(Type outer) =>
            outer.GetNestedTypes(AllDeclared).SelectMany(WithNested).Append(outer);
    }

    /// <summary>Follows the collection on the evaluation stack to the instruction that consumes it.</summary>
    /// <param name="body">The instructions.</param>
    /// <param name="index">The next instruction.</param>
    /// <param name="above">The number of values above the collection.</param>
    /// <param name="mayReturn">Whether the method may return the collection.</param>
    private static bool IsConsumedBlindly(List<Instruction> body, int index, int above, Func<bool> mayReturn)
    {
        var (offset, code, member, target) = body[index];
        var (pops, pushes) = member is MethodBase called && code.FlowControl == Flow.Call
            ? (called.GetParameters().Length + (called.IsStatic || code == OpCodes.Newobj ? 0 : 1),
                code == OpCodes.Newobj || (called is MethodInfo method && method.ReturnType != typeof(void)) ? 1 : 0)
            : (Count(code.StackBehaviourPop), Count(code.StackBehaviourPush));
        if (pops <= above)
        {
            above += pushes - pops;
            return code.FlowControl switch
            {
                Flow.Throw => true,
                Flow.Branch => Branches(),
                Flow.Cond_Branch => Branches() && Continues(above),
                Flow.Return => false,
                _ => code != OpCodes.Calli && Continues(above),
            };
        }

        var name = member?.DeclaringType?.Namespace is "System.Collections.Generic" or "System.Linq" ? member.Name : "";
        return code == OpCodes.Ret ? mayReturn()
            : code == OpCodes.Dup ? Continues(0) && Continues(1)
            : name is "get_Keys" or "get_Values" ? Continues(0)
            : Comparing.Contains(name) || (pops == above + 1 && Unobserving.Contains(name));

        bool Continues(int count) => IsConsumedBlindly(body, index + 1, count, mayReturn);

        bool Branches() => target > offset
            && IsConsumedBlindly(body, body.FindIndex(one => one.Offset == target), above, mayReturn);

        // A name such as Popref_popi has one part for each value.
        static int Count(StackBehaviour change) =>
            change is StackBehaviour.Pop0 or StackBehaviour.Push0 ? 0 : $"{change}".Split('_').Length;
    }
}
