using System.Reflection;
using Vigil.Sim.Engine;
using Xunit.Sdk;

namespace Vigil.Tests.Support;

/// <summary>Marks a seeded property that also reads this repository's environment variables.</summary>
/// <remarks>
/// VIGIL_SIM_SEED is a number, or <c>fresh</c> for a random seed. VIGIL_SIM_MUTANT switches a seeded bug on.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SeededPropertyAttribute : Sim.FsCheck.SeededPropertyAttribute
{
    /// <inheritdoc/>
    internal override async Task<(string Output, string? Failure)> RunAsync(
        MethodInfo property, object[] constructorArguments, TestOutputHelper log)
    {
        var (output, failure, _) = await PropertyRun.RunAsync(property, constructorArguments, Budget.Mutant, log: log);
        return (output, failure is null ? null : ShortReport.Of(failure, Save));

        string Save(string report) =>
            TestSettings.OfProcess().SaveText($"{property.ReflectedType}.{property.Name}", "report", report);
    }
}
