namespace Vigil.Sim.Control;

/// <summary>Specifies the faults that the race finder injects into an unmodified test.</summary>
/// <remarks>
/// Each kind of fault occurs at most once in an execution. The search chooses whether it occurs, when, and how severe
/// it is. Shrinking removes the faults that a failure does not need.
/// </remarks>
[Flags]
public enum Faults
{
    /// <summary>No faults.</summary>
    None = 0,

    /// <summary>
    /// All threads stop for up to a minute, as during a long garbage collection or on a suspended machine. All timers
    /// that expire during the pause become due at the same time.
    /// </summary>
    Pause = 1,

    /// <summary>
    /// The wall clock jumps, as when a time server corrects it. This affects <c>DateTime.UtcNow</c>, but not timers
    /// and timestamps.
    /// </summary>
    Clock = 2,

    /// <summary>
    /// An <c>HttpClient</c> request does not arrive, or its response is delayed or lost. The message handlers of the
    /// client, such as retry handlers, see the fault.
    /// </summary>
    Http = 4,

    /// <summary>Data that a socket sends is delayed or split in two parts, or the connection is reset.</summary>
    Socket = 8,

    /// <summary>
    /// Another thread cancels a <c>CancellationTokenSource</c> that the test created. The test is then allowed to end
    /// with an <c>OperationCanceledException</c>.
    /// </summary>
    Cancel = 16,

    /// <summary>
    /// Another thread disposes an object that the test created. The test is then allowed to end with an
    /// <c>ObjectDisposedException</c> or to be canceled.
    /// </summary>
    Dispose = 32,
}
