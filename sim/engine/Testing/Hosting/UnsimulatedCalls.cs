using System.Reflection;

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
    private static readonly string[] Clocks =
    [
        "DateTime.UtcNow", "DateTime.Now", "DateTime.Today", "DateTimeOffset.UtcNow", "DateTimeOffset.Now",
        "Environment.TickCount", "Environment.TickCount64", "Stopwatch.StartNew", "Stopwatch.Start",
        "Stopwatch.Restart", "Stopwatch.GetTimestamp", "TimeProvider.System",
    ];

    private static readonly string[] RandomSources = ["Guid.NewGuid", "Guid.CreateVersion7", "Random.Shared"];

    /// <summary>Lists the calls, with the calls nearest to the test first.</summary>
    /// <param name="test">The method of the test.</param>
    public static List<UnsimulatedCall> Find(MethodInfo test) =>
    [
        .. ReachableCode.ListUses([test, .. test.DeclaringType?.GetConstructors() ?? []])
            .Select(static use => use.Member is MethodBase called ? Classify(called, use.User) : null)
            .OfType<UnsimulatedCall>()
            .DistinctBy(static call => call.Name),
    ];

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
}
