namespace Vigil.Interop.Soak;

/// <summary>The options of one run.</summary>
internal sealed record SoakOptions
{
    /// <summary>The number of members. At least 1.</summary>
    public required int Members { get; init; }

    /// <summary>The number of rounds, each with one fault.</summary>
    public required int Rounds { get; init; }

    /// <summary>The number of concurrent clients.</summary>
    public required int Clients { get; init; }

    /// <summary>No round starts after this time; null for no limit.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The seed of all random choices. The outcome also depends on timing.</summary>
    public required int Seed { get; init; }

    /// <summary>The directory for the members' data and logs.</summary>
    public required string DataDir { get; init; }

    /// <summary>The server: <c>vigil.dll</c>, or an executable.</summary>
    public required string Server { get; init; }
}
