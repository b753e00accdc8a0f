using System.Text.Json.Serialization;

namespace Vigil.Sim.RaceFinder;

/// <summary>A line from a process in the controlled framework. One of its parts is set.</summary>
/// <param name="Progress">How far the request has come.</param>
/// <param name="Answer">The answer, which is the last line.</param>
internal sealed record WorkerMessage(WorkerProgress? Progress, WorkerAnswer? Answer);

/// <summary>How far a request has come.</summary>
/// <param name="Executions">The number of executions so far.</param>
internal sealed record WorkerProgress(int Executions)
{
    /// <summary>True when the last of them has failed, and is being shrunk.</summary>
    public bool IsShrinking { get; init; }

    /// <summary>That failure as it was found; null for none, or if it is a limit of the search.</summary>
    public UnshrunkFailure? Found { get; init; }

    /// <summary>The ID of the process if it now waits for a debugger; otherwise null.</summary>
    public int? Debuggee { get; init; }
}

/// <summary>A failure before it is shrunk.</summary>
/// <param name="Message">What went wrong.</param>
/// <param name="Schedule">The schedule that replays it, as text.</param>
/// <param name="Seeds">The executions that bring it back; null in an exhaustive search.</param>
internal sealed record UnshrunkFailure(string Message, string Schedule, SeedRange? Seeds);

/// <summary>Generated serializers, because reflection would take a good part of the life of each process.</summary>
[JsonSerializable(typeof(WorkerRequest))]
[JsonSerializable(typeof(WorkerMessage))]
internal sealed partial class WorkerJson : JsonSerializerContext;
