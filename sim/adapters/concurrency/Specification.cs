namespace Vigil.Sim.Concurrency;

/// <summary>Everything that a test has declared.</summary>
/// <param name="Create">Creates an instance of the class under test.</param>
/// <param name="DeclaringType">The type that contains the factory, which is usually within the test class.</param>
internal sealed record Specification(Func<object> Create, Type? DeclaringType)
{
    /// <summary>The maximum number of parallel threads.</summary>
    public const int MaxThreads = 3;

    /// <summary>The operations.</summary>
    public IReadOnlyList<Operation> Operations { get; init; } = [];

    /// <summary>The operations that scenarios call before their end.</summary>
    public Operation[] CalledOperations => [.. Operations.Where(static operation => !operation.IsFinal)];

    /// <summary>The differences from the sequential orders that don't fail the test.</summary>
    public Differences Allowed { get; init; }

    /// <summary>Whether the test looks only for hangs, exceptions and failed assertions.</summary>
    public bool IgnoresValues { get; init; }

    /// <summary>Whether returned values are compared.</summary>
    public bool ComparesValues => Invariant is null && !IgnoresValues;

    /// <summary>Whether the sequential behavior of the class is its only specification.</summary>
    public bool IsOwnModel => Invariant is null && CreateModel is null;

    /// <summary>Creates the instance for sequential runs; null to use the class under test.</summary>
    public Func<object>? CreateModel { get; init; }

    /// <summary>The maximum numbers of calls in the parts of a scenario.</summary>
    public (int Before, int PerThread, int After) MaxCalls { get; init; } = (3, 3, 3);

    /// <summary>The invariant that replaces the comparison of return values; null for none.</summary>
    public (string Source, Func<object, bool> Holds)? Invariant { get; init; }
}
