using Vigil.Client;
using Vigil.Core;
using Vigil.Properties.Sequential.Targets;
using Vigil.Properties.Store;

namespace Vigil.Properties.Sequential;

/// <summary>Steps that run one at a time, so that the model predicts every response.</summary>
internal sealed record SequentialCase
{
    public Step[] Steps { get; init; } = [];

    public TargetKind Target { get; init; }

    /// <summary>The seed that orders the background tasks of an embedded store, or of a server and a client.</summary>
    public int Seed { get; init; }

    public StoreOptions Limits { get; init; } = new();

    /// <summary>Whether the store uses <see cref="StoreScale.Small"/>.</summary>
    public bool IsSmall { get; init; }

    public VigilClientOptions Client { get; init; } = new();

    /// <summary>Whether the clients use <see cref="VigilClient.WithNamespace"/>.</summary>
    public bool HasNamespace { get; init; }

    /// <summary>The server's fragment size; null for the default.</summary>
    public int? FragmentBytes { get; init; }

    /// <summary>The flow-control window of a stream.</summary>
    public int WindowBytes { get; init; } = 65_535;

    public TimeSpan? RetainFor { get; init; }

    public long? RetainRevisions { get; init; }

    /// <summary>The WAL size at which an embedded store moves values to files; null for the default.</summary>
    public int? SnapshotAfterBytes { get; init; }

    public int Size => Steps.Length;

    public StoreOptions ToStoreOptions() => IsSmall ? Limits with { Scale = StoreScale.Small } : Limits;

    public override string ToString() => Records.Describe(this with { Steps = [] })
        + string.Concat(Steps.Select(static (step, index) => $"\n{index + 1,3}  {Records.Describe(step)}"));
}
