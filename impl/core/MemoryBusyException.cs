namespace Vigil.Core;

/// <summary>An <see cref="IResponseMemory"/> had no room for a response. The read can be repeated.</summary>
internal sealed class MemoryBusyException() : Exception("The memory for responses is in use.");
