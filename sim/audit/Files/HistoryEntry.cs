using System.Text.Json;

namespace Vigil.Sim.Audit;

/// <summary>The content of a history file. The guide to black-box tests describes the format.</summary>
/// <param name="Kind">Identifies the kind of file.</param>
/// <param name="Format">The version of the format.</param>
/// <param name="Entries">What the clients did and observed, in real-time order.</param>
internal sealed record HistoryDocument(string? Kind, int Format, IReadOnlyList<HistoryEntry?>? Entries)
{
    /// <summary>Whether a member that lags behind can have served a watch.</summary>
    public bool StaleWatches { get; init; }

    /// <summary>The revision of the empty store when the history begins; 0 means 1.</summary>
    public long FirstRevision { get; init; }

    /// <summary>The revision that every open watch must have reached; 0 if the watches had no time for that.</summary>
    public long FinalRevision { get; init; }
}

/// <summary>A request, a response or a fault in a history file. Messages have the JSON mapping of Protobuf.</summary>
internal sealed record HistoryEntry
{
    /// <summary>The time since the start, in seconds. Only the checks of leases need it.</summary>
    public double At { get; init; }

    /// <summary>The number that connects a request with its responses.</summary>
    public long? Id { get; init; }

    /// <summary>The number of the client that sends the request.</summary>
    public int Client { get; init; }

    /// <summary>The name of the method of the request.</summary>
    public string? Call { get; init; }

    /// <summary>The request.</summary>
    public JsonElement? Request { get; init; }

    /// <summary>Whether the watch can get its events from another watch of its client.</summary>
    public bool Shared { get; init; }

    /// <summary>A response.</summary>
    public JsonElement? Response { get; init; }

    /// <summary>The message of the status of a failed call.</summary>
    public string? Error { get; init; }

    /// <summary>Whether the watch resumes on a new stream.</summary>
    public bool Resumed { get; init; }

    /// <summary>Whether the client stops the watch.</summary>
    public bool Closed { get; init; }

    /// <summary>The description of a fault, which only reports show.</summary>
    public string? Fault { get; init; }
}
