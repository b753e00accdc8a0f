namespace Vigil.Core;

/// <summary>Turns the events of a snapshot into segments, so that they never have to be in memory at once.</summary>
/// <remarks>The events are not checked here, but when a store is restored from the manifest.</remarks>
internal sealed class SnapshotImport(StoreScale scale)
{
    private readonly ValueSegments _segments = new(scale);

    /// <summary>The segments that are full, for a caller that flushes them as they come.</summary>
    public Queue<ValueSegment> Full { get; } = new();

    /// <summary>Imports a whole snapshot into memory.</summary>
    public static Manifest Of(StoreSnapshot snapshot, StoreScale scale)
    {
        var import = new SnapshotImport(scale);
        foreach (var change in snapshot.Stream)
        {
            import.Add(change);
        }

        return import.End(snapshot.Metadata);
    }

    public void Add(Event change)
    {
        if (_segments.Append(change.Kv, change.Revision.Sub).Segment is { IsSealed: true } full)
        {
            Full.Enqueue(full);
        }
    }

    public Manifest End(SnapshotMetadata metadata) => new(metadata, _segments.CaptureState());
}
