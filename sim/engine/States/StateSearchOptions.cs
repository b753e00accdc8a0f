using Vigil.Sim.Engine;

namespace Vigil.Sim.Testing;

/// <summary>Represents the limits of a <see cref="StateSearch"/>. At a limit, the result is partial.</summary>
public sealed record StateSearchOptions
{
    /// <summary>Gets the number of states after which the search stops. By default, there is no such limit.</summary>
    public int MaxStates { get; init; } = int.MaxValue;

    /// <summary>Gets the real-time limit of the search, or <see langword="null"/> for no limit.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>Gets the size of the process's heap, in bytes, at which the search stops.</summary>
    /// <remarks>The default is three quarters of the available memory.</remarks>
    public long MaxHeapBytes { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4 * 3;

    /// <summary>Gets the number of threads that run the system. The default is one for each core.</summary>
    /// <remarks>The number doesn't change the result.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is not from 1 to 512.</exception>
    public int Workers
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfNegativeOrZero(value);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, ThreadWorkers.MaxCount);
            field = value;
        }
    } = Math.Min(Environment.ProcessorCount, ThreadWorkers.MaxCount);

    /// <summary>Gets a token that stops the search.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>
    /// Gets a callback that regularly receives the number of states so far, or <see langword="null"/> for no callback.
    /// </summary>
    public Action<long>? OnProgress { get; init; }

    /// <summary>The maximum number of steps of each component that the audit of the state hash repeats.</summary>
    internal int MaxAuditedSteps { get; init; } = 1_000;
}
