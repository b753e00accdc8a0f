namespace Vigil.Replica;

/// <summary>What the rest of a process leaves to a store.</summary>
/// <param name="StoreBytes">The limit for the store's state, with what it sets aside.</param>
internal readonly record struct StoreRoom(long StoreBytes)
{
    /// <summary>The state of the other stores.</summary>
    public long OtherStoreBytes { get; init; }

    /// <summary>The buffers and the writes in progress of the other stores.</summary>
    public long OtherCallBytes { get; init; }

    /// <summary>The application's data, including its watches and the large results that it holds.</summary>
    public long HostBytes { get; init; }

    /// <summary>The number of stores in the process.</summary>
    public int Stores { get; init; } = 1;

    /// <summary>Whether the stores write so much faster than they flush that a write must wait.</summary>
    public bool AwaitsFlush { get; init; }
}
