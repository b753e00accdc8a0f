using FsCheck.Xunit;
using Xunit.Sdk;

namespace Vigil.Tests.Support;

/// <summary>
/// A property whose cases follow from VIGIL_SIM_SEED, so that a test run of one build has one outcome. Its failure ends
/// with the command that repeats it.
/// </summary>
/// <remarks>
/// Another seed is another search: a number, or <c>fresh</c> for one that was never used. VIGIL_SIM_MUTANT switches a
/// deliberate bug on.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Vigil.Tests.Support.SeededPropertyDiscoverer", "Vigil.Tests.Support")]
public sealed class SeededPropertyAttribute : PropertyAttribute
{
    /// <summary>Takes the seed from the environment.</summary>
    public SeededPropertyAttribute()
    {
        // FsCheck wants two numbers, the second odd.
        Replay = $"({Budget.Seed},{(Budget.Seed << 1) | 1})";
    }
}
