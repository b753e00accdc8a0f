namespace Vigil.Client.Concurrency;

/// <summary>Represents an item of a <see cref="DistributedQueue"/>.</summary>
public sealed class QueueItem
{
    internal QueueItem(ReadOnlyMemory<byte> value, long revision) => (Value, Revision) = (value, revision);

    /// <summary>Gets the bytes that were enqueued.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>Gets the revision at which the item was added, which identifies the item in each delivery.</summary>
    public long Revision { get; }
}
