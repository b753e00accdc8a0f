namespace Vigil.Sim.Harness.Search;

/// <summary>An execution ended with an exception that no call returned, so that no law could judge it.</summary>
/// <param name="seed">The seed of the execution.</param>
/// <param name="cause">The exception.</param>
internal sealed class ExecutionFailedException(ulong seed, Exception cause)
    : Exception($"The execution of seed 0x{seed:x} ended with an exception: {cause.Message}", cause)
{
    /// <summary>The seed of the execution.</summary>
    public ulong Seed => seed;
}
