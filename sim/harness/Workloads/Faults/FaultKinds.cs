using System.Reflection;
using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>Reads the <see cref="FaultAttribute"/> of each kind of fault.</summary>
internal static class FaultKinds
{
    private static readonly Dictionary<FaultKind, FaultAttribute> Declarations =
        Enum.GetValues<FaultKind>().ToDictionary(static kind => kind, ReadDeclaration);

    /// <summary>Returns the kinds that have one of the given scopes.</summary>
    public static IReadOnlyList<FaultKind> In(params FaultScope[] scopes) =>
        [.. Enum.GetValues<FaultKind>().Where(kind => scopes.Contains(kind.Scope()))];

    /// <inheritdoc cref="FaultAttribute.Scope"/>
    public static FaultScope Scope(this FaultKind kind) => Declarations[kind].Scope;

    /// <inheritdoc cref="FaultAttribute.Impact"/>
    public static FaultImpact Impact(this FaultKind kind) => Declarations[kind].Impact;

    private static FaultAttribute ReadDeclaration(FaultKind kind) =>
        typeof(FaultKind).GetField(kind.ToString())?.GetCustomAttribute<FaultAttribute>()
        ?? throw Invariant.Unreachable($"FaultKind.{kind} has no [Fault] attribute.");
}
