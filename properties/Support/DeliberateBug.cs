using System.Globalization;
using System.Text.RegularExpressions;
using FsCheck;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Support;

/// <summary>Shows that a property can fail.</summary>
internal static partial class DeliberateBug
{
    /// <summary>Fails unless a property catches a deliberate bug, and FsCheck shrinks the case.</summary>
    /// <param name="bug">The name of a patch in <c>sim/mutants/patches</c>.</param>
    /// <param name="property">A method with a <see cref="SeededPropertyAttribute"/>.</param>
    /// <param name="check">The name of the check that must notice it.</param>
    /// <param name="maxSteps">The most steps and faults that the shrunk case may have.</param>
    public static async Task MustBeCaughtAsync(string bug, Func<Property> property, string check, int maxSteps)
    {
        var (_, failure) = await PropertyRun.RunAsync(property.Method, [], bug, check);
        Assert.True(failure is not null, $"{check} does not notice the bug {bug}.");
        var steps = Steps().Matches(failure).LastOrDefault()?.Groups[1].Value;
        Assert.True(
            failure.Contains($"{check}: ", StringComparison.Ordinal)
                && int.TryParse(steps, CultureInfo.InvariantCulture, out var count) && count <= maxSteps,
            $"{check} should have caught {bug} in at most {maxSteps} steps.\n{failure}");
    }

    [GeneratedRegex(@"^(\d+) steps, ", RegexOptions.Multiline)]
    private static partial Regex Steps();
}
