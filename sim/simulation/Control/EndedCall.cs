namespace Vigil.Sim.Control;

/// <summary>How a call of a generated scenario ended.</summary>
/// <param name="Operation">The name of the operation.</param>
/// <param name="Exception">The type name of the exception; null if the call returned.</param>
/// <param name="OpaqueType">The name of a type in the result that has no data to compare; null for none.</param>
internal sealed record EndedCall(string Operation, string? Exception, string? OpaqueType);
