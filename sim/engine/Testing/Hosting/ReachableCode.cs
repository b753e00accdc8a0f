using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Finds the code that a user's methods can reach, by reading their IL.</summary>
internal static class ReachableCode
{
    /// <summary>Bounds the time of the search in a large program.</summary>
    private const int MaxMethods = 20_000;

    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The libraries that run correctly in the fast mode, or that fail with a message.</summary>
    private static readonly string[] Trusted = ["Vigil.", "Grpc.", "Google.", "Microsoft.", "System.", "FSharp."];

    /// <summary>Lists the members that the code uses, with those nearest to the roots first.</summary>
    /// <param name="roots">The user's methods. Their assemblies are always searched.</param>
    public static IEnumerable<(MethodBase User, MemberInfo Member)> ListUses(IReadOnlyList<MethodBase> roots)
    {
        List<MethodBase> methods = [.. roots];
        var own = roots.Select(static root => root.Module.Assembly).ToHashSet();
        HashSet<(Module, int)> seen = [];
        for (var index = 0; index < Math.Min(methods.Count, MaxMethods); index++)
        {
            var user = methods[index];
            var members = MethodBodies.MembersUsedBy(user).ToList();
            foreach (var member in members)
            {
                yield return (user, member);
            }

            var stateMachine = user.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
            methods.AddRange(members.OfType<MethodBase>().SelectMany(Reachable).Concat(EntryPointsOf(stateMachine))
                .Where(method => seen.Add((method.Module, method.MetadataToken)))
                .Where(method => own.Contains(method.Module.Assembly) || !IsTrusted(method.Module.Assembly)));
        }
    }

    private static bool IsTrusted(Assembly assembly)
    {
        var name = assembly.GetName().Name ?? "";
        return TestFrameworks.Contain(name)
            || Array.Exists(Trusted, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Any code can call an object's virtual methods, and a container can create a type argument.</summary>
    private static IEnumerable<MethodBase> Reachable(MethodBase called)
    {
        var types = called is ConstructorInfo { DeclaringType: { } created } ? [created]
            : called.IsGenericMethod ? called.GetGenericArguments()
            : [];
        return types.SelectMany(EntryPointsOf).Prepend(called);
    }

    private static IEnumerable<MethodBase> EntryPointsOf(Type? type) => type is null || CodeNames.IsOfFramework(type)
        ? []
        : [
            .. type.GetConstructors(Declared),
            .. type.GetMethods(Declared).Where(static method => method.IsVirtual),
            .. EntryPointsOf(type.BaseType),
        ];
}
