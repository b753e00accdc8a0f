namespace Vigil.Client.Concurrency;

/// <summary>Represents an item of a <see cref="DistributedQueue"/>.</summary>
public sealed class QueueItem
{
    internal QueueItem(ReadOnlyMemory<byte> value, long revision, long deliveryCount) =>
        (Value, Revision, DeliveryCount) = (value, revision, deliveryCount);

    /// <summary>Gets the bytes that were enqueued.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>Gets the revision at which the item was added, which identifies the item in each delivery.</summary>
    public long Revision { get; }

    /// <summary>Gets how often a consumer has taken the item, which is 1 in the first delivery.</summary>
    /// <remarks>
    /// The count includes consumers that were canceled or have crashed. To give up on an item, return from the function
    /// when the count exceeds your limit.
    /// </remarks>
    public long DeliveryCount { get; }
}
