using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>A call whose result the fast mode neither controls nor notices.</summary>
/// <param name="Name">The member that is called.</param>
/// <param name="Caller">The method that has the call.</param>
/// <param name="IsClock">True for a clock, and false for a source of random values.</param>
internal sealed record UnsimulatedCall(string Name, string Caller, bool IsClock)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Name} in {Caller}";
}

/// <summary>Finds the real clocks and random values that the code of a test can reach, by reading its IL.</summary>
internal static class UnsimulatedCalls
{
    /// <summary>Bounds the time of the search in a large program.</summary>
    private const int MaxMethods = 20_000;

    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly string[] Clocks =
    [
        "DateTime.UtcNow", "DateTime.Now", "DateTime.Today", "DateTimeOffset.UtcNow", "DateTimeOffset.Now",
        "Environment.TickCount", "Environment.TickCount64", "Stopwatch.StartNew", "Stopwatch.Start",
        "Stopwatch.Restart", "Stopwatch.GetTimestamp", "TimeProvider.System",
    ];

    private static readonly string[] RandomSources = ["Guid.NewGuid", "Guid.CreateVersion7", "Random.Shared"];

    /// <summary>The libraries that run correctly in the fast mode, or that fail with a message.</summary>
    private static readonly string[] Trusted = ["Vigil.", "Grpc.", "Google.", "Microsoft.", "System.", "FSharp."];

    /// <summary>Lists the calls, with the calls nearest to the test first.</summary>
    /// <param name="test">The method of the test.</param>
    public static List<UnsimulatedCall> Find(MethodInfo test)
    {
        List<MethodBase> methods = [test, .. test.DeclaringType?.GetConstructors() ?? []];
        HashSet<(Module, int)> seen = [];
        List<UnsimulatedCall> found = [];
        for (var index = 0; index < Math.Min(methods.Count, MaxMethods); index++)
        {
            var caller = methods[index];
            var called = MethodBodies.MembersUsedBy(caller).OfType<MethodBase>().ToList();
            found.AddRange(called.Select(method => Classify(method, caller)).OfType<UnsimulatedCall>());
            var stateMachine = caller.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
            methods.AddRange(called.SelectMany(Reachable).Concat(EntryPointsOf(stateMachine))
                .Where(method => seen.Add((method.Module, method.MetadataToken)))
                .Where(method => IsSearched(method.Module.Assembly)));
        }

        return [.. found.DistinctBy(static call => call.Name)];

        bool IsSearched(Assembly assembly) => assembly == test.Module.Assembly || !IsTrusted(assembly);
    }

    private static bool IsTrusted(Assembly assembly)
    {
        var name = assembly.GetName().Name ?? "";
        return TestFrameworks.Contain(name)
            || Array.Exists(Trusted, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    private static UnsimulatedCall? Classify(MethodBase called, MethodBase caller)
    {
        var name = $"{called.DeclaringType?.Name}.{called.Name.Replace("get_", "", StringComparison.Ordinal)}";
        var isUnseeded = called is ConstructorInfo && called.DeclaringType == typeof(Random)
            && called.GetParameters() is [];
        var isClock = Clocks.Contains(name);
        return CodeNames.IsOfFramework(called) && (isClock || isUnseeded || RandomSources.Contains(name))
            ? new UnsimulatedCall(isUnseeded ? "new Random()" : name, CodeNames.Of(caller), isClock)
            : null;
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
