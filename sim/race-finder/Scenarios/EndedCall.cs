namespace Vigil.Sim.RaceFinder;

/// <summary>How a call of a generated scenario ended.</summary>
/// <param name="Operation">The name of the operation.</param>
/// <param name="Result">The result, as text.</param>
/// <param name="Exception">The type name of the exception; null if the call returned.</param>
internal sealed record EndedCall(string Operation, string Result, string? Exception)
{
    /// <summary>Whether the call returned a value that has data to compare.</summary>
    public bool HasData { get; init; }

    /// <summary>Whether the test expects values to compare, and not only hangs, exceptions or an invariant.</summary>
    public bool ExpectsValues { get; init; }

    /// <summary>The name of a type in the result that has no data to compare; null for none.</summary>
    public string? OpaqueType { get; init; }
}
