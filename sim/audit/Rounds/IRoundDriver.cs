using Vigil.Client;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Sim.Audit.Rounds;

/// <summary>Chooses the steps and faults of a round while it runs, in place of the story's fixed scripts.</summary>
internal interface IRoundDriver
{
    /// <summary>Creates the connection of one of the story's clients.</summary>
    /// <param name="client">The client's number.</param>
    /// <param name="urls">The members that the client may call.</param>
    VigilClient Connect(int client, string[] urls);

    /// <summary>Runs the clients and injects faults. When the task completes, all faults are healed.</summary>
    /// <exception cref="AuditException">The members did not recover.</exception>
    Task RunAsync(RoundClients clients, HistoryRecorder history);
}
