using Vigil.Raft;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>A message in flight.</summary>
/// <param name="Message">The message.</param>
/// <param name="Lane">The direction of the link that it takes.</param>
/// <param name="IsCopy">Whether it is a duplicate.</param>
internal sealed record RaftFlight(Message Message, Lane Lane, bool IsCopy)
{
    /// <summary>Whether it was delayed before.</summary>
    public bool WasHeld { get; init; }
}
