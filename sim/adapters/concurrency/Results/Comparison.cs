namespace Vigil.Sim.Concurrency.Results;

/// <summary>How much of a returned value must be the same in a sequential order.</summary>
internal enum Comparison
{
    /// <summary>The call must return, but any value is accepted.</summary>
    AnyValue,

    /// <summary>The values must have the same text in reports.</summary>
    Text,

    /// <summary>The values must have the same structure.</summary>
    Structure,

    /// <summary>The values must have the same structure, and must share the same objects with other values.</summary>
    Identity,
}
