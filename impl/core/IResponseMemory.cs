namespace Vigil.Core;

/// <summary>The memory for the responses of one call.</summary>
internal interface IResponseMemory
{
    /// <summary>Reserves memory for pairs before they are read. May be called under the store's lock.</summary>
    /// <returns>False if the memory is in use. The bytes then count towards what the caller has to wait for.</returns>
    bool TryReserve(long bytes);
}
