using System.Reflection;
using Xunit.Sdk;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>Runs a test of a seam's contract twice: on the real side, and on the simulated one.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class BothSidesAttribute : DataAttribute
{
    /// <inheritdoc/>
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[Side.Real], [Side.Simulated]];
}
