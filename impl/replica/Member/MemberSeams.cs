using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>The external dependencies of a member, which the simulation replaces.</summary>
/// <param name="Time">The clock. Wall-clock time is only used to generate unique numbers.</param>
/// <param name="Entropy">The source of random numbers.</param>
/// <param name="Spawner">Starts the member's tasks.</param>
/// <param name="OnFault">
/// Called with the name of a task that failed and the exception; see <see cref="Supervisor"/>. It must not throw.
/// </param>
internal sealed record MemberSeams(
    TimeProvider Time, IEntropy Entropy, ISpawner Spawner, Action<string, Exception> OnFault)
{
    /// <summary>The clock by which leases expire and history is compacted. An application may stop it.</summary>
    public TimeProvider RetentionTime { get; init; } = Time;

    /// <summary>The memory that clients can make the member hold.</summary>
    public MemoryAccount Memory { get; init; } = new(MemoryPlan.Unlimited, Time);

    /// <summary>Whether events and ranges are sent without message objects. Interceptors need those.</summary>
    public bool EncodesResponses { get; init; }

    /// <summary>Measures the watch streams; null for no measurement.</summary>
    public IWatchObserver? Watches { get; init; }
}
