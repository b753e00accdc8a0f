using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The bounds of a search of the real store, with one stream that has several watches.</summary>
/// <inheritdoc cref="WatchScope"/>
internal sealed record StreamScope(string Name, Situations Required) : WatchScope(Name, Required)
{
    /// <summary>The number of requests to create a watch.</summary>
    public int Watches { get; init; } = 1;

    /// <summary>The keys and options that each watch can have.</summary>
    public Model.WatchRequest[] Shapes { get; init; } = [WatchShapes.BothKeys];

    /// <summary>The number of times that all compacted history is freed at once.</summary>
    public int Scrubs { get; init; }

    /// <summary>The number of times that a snapshot replaces the content of the store.</summary>
    public int Snapshots { get; init; }

    /// <summary>The number of reads that find no memory for their response.</summary>
    public int MemoryShortages { get; init; }

    /// <summary>Whether the reader uses the public read, instead of the server's read of a single step.</summary>
    public bool UsesPublicRead { get; init; }

    /// <summary>Whether a write can happen within a call that creates a watch or waits for a response.</summary>
    public bool HasPreemptions { get; init; }

    /// <inheritdoc/>
    public override StateSpace CreateSpace() => new StreamSearch(this).Declare().CreateSpace();

    /// <inheritdoc/>
    protected override string[] DescribeOwnBounds() =>
    [
        Count(Watches, "watch") + Kinds(Shapes.Length * Starts.Length), Count(Scrubs, "scrub"),
        Count(Snapshots, "snapshot"), Count(MemoryShortages, "memory shortage"),
    ];
}
