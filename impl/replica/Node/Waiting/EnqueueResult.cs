namespace Vigil.Replica;

/// <summary>The result of adding an item to a <see cref="Mailbox{T}"/>.</summary>
internal enum EnqueueResult
{
    /// <summary>The reader will get the item.</summary>
    Taken,

    /// <summary>The queue is full; the item was not added.</summary>
    Full,

    /// <summary>The mailbox is closed; the item was not added.</summary>
    Closed,
}
