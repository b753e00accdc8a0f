namespace Vigil.Sim.Control;

/// <summary>Faults that can be injected around an unmodified test.</summary>
/// <remarks>
/// Each kind occurs at most once in an execution. The search chooses when and how severely, or that it does not
/// occur; shrinking prefers that.
/// </remarks>
[Flags]
public enum Faults
{
    /// <summary>No faults.</summary>
    None = 0,

    /// <summary>
    /// All threads stand still for up to a minute, as in a long garbage collection or on a suspended machine: time
    /// passes, and all timers that expire meanwhile are due at once.
    /// </summary>
    Pause = 1,

    /// <summary>
    /// The wall clock jumps, as when a time server corrects it. This affects <c>DateTime.UtcNow</c>, but not timers
    /// and timestamps.
    /// </summary>
    Clock = 2,

    /// <summary>
    /// A request of an <c>HttpClient</c> does not arrive, or its response is late or lost. Handlers that retry see
    /// this.
    /// </summary>
    Http = 4,

    /// <summary>What a socket sends arrives late or in two parts, or its connection is reset.</summary>
    Socket = 8,

    /// <summary>
    /// Another thread cancels a <c>CancellationTokenSource</c> that the test has created. The test may then end with an
    /// <c>OperationCanceledException</c>. The search still escalates.
    /// </summary>
    Cancel = 16,

    /// <summary>
    /// Another thread disposes an object that the test has created. The test may then end with an
    /// <c>ObjectDisposedException</c> or be canceled. The search still escalates.
    /// </summary>
    Dispose = 32,
}
