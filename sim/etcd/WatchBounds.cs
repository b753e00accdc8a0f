namespace Vigil.Sim.Etcd;

/// <summary>Represents the bounds of a search of a store's states. Each count is a maximum for one path.</summary>
/// <remarks>The number of states grows exponentially with each count.</remarks>
public sealed record WatchBounds
{
    /// <summary>Gets the number of writes, of which two can overlap. The default is 2.</summary>
    public int Writes { get; init; } = 2;

    /// <summary>Gets the number of compactions. The default is 1.</summary>
    public int Compactions { get; init; } = 1;

    /// <summary>Gets the number of watches, each with its own stream. The default is 1.</summary>
    public int Watches { get; init; } = 1;

    /// <summary>Gets the number of streams that break. Their watches then resume. The default is 1.</summary>
    public int Breaks { get; init; } = 1;

    /// <summary>Gets the number of progress requests. The default is 1.</summary>
    public int ProgressRequests { get; init; } = 1;
}
