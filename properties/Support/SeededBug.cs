using System.Reflection;
using FsCheck;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Support;

/// <summary>Shows that a property can fail.</summary>
internal static class SeededBug
{
    /// <summary>Fails unless a property catches a deliberate bug, and FsCheck shrinks the case.</summary>
    /// <param name="bug">The name of a patch in <c>sim/mutants/patches</c>.</param>
    /// <param name="property">A method with a <see cref="SeededPropertyAttribute"/>.</param>
    /// <param name="check">The name of the check that must notice it.</param>
    /// <param name="maxSteps">The most steps and faults that the shrunk case may have.</param>
    public static async Task MustBeCaughtAsync(string bug, Func<Property> property, string check, int maxSteps)
    {
        // An inherited property must run on the derived class.
        var method = property.Target?.GetType().GetMethod(property.Method.Name) ?? property.Method;
        var (_, failure, input) = await PropertyRun.RunAsync(method, [], bug, check);
        Assert.True(failure is not null, $"{check} does not notice the bug {bug}.");
        Assert.True(
            failure.Contains($"{check}: ", StringComparison.Ordinal) && SizeOf(input.LastOrDefault()) <= maxSteps,
            $"{check} should have caught {bug} in at most {maxSteps} steps.\n{failure}");
    }

    // The case comes from the load context with the seeded bugs, so it can't be cast to this context's type.
    private static int? SizeOf(object? test) =>
        (int?)Read(Read(test, nameof(Case.Workload)) ?? test, nameof(Case.Workload.Size));

    private static object? Read(object? instance, string property) => instance?.GetType()
        .GetProperty(property, BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
        ?.GetValue(instance);
}
