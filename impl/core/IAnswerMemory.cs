namespace Vigil.Core;

/// <summary>The memory that the answers of all calls share until they are sent. Thread-safe.</summary>
/// <remarks>Both methods act for the call that is being served. Call them outside the store's lock.</remarks>
internal interface IAnswerMemory
{
    /// <summary>Reserves memory for pairs that are about to be read, until the call ends.</summary>
    /// <exception cref="InsufficientMemoryException">There is none left.</exception>
    void Reserve(long bytes);

    /// <summary>Releases what a stream has reserved, once that was sent.</summary>
    void Release();
}
