using Vigil.Raft;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>The messages in flight, the blocked links and the delayed messages.</summary>
/// <remarks>Messages are unordered, even on the same link.</remarks>
internal sealed class RaftNetwork(Func<ulong, ulong, Lane> laneOf)
{
    private readonly List<RaftFlight> _flights = [];
    private readonly List<RaftFlight> _held = [];
    private readonly HashSet<(ulong From, ulong To)> _blocked = [];

    /// <summary>The messages that can be delivered next, oldest first.</summary>
    public IReadOnlyList<RaftFlight> Flights => _flights;

    public bool HasHeld => _held.Count > 0;

    public bool HasBlocked => _blocked.Count > 0;

    public void Send(Message message) =>
        _flights.Add(new RaftFlight(message, laneOf(message.From, message.To), IsCopy: false));

    public void Take(RaftFlight flight) => _flights.Remove(flight);

    /// <summary>Schedules a duplicate of a message for later delivery.</summary>
    public void Repeat(RaftFlight flight) => _held.Add(flight with { IsCopy = true });

    /// <summary>Delays a message.</summary>
    public void Hold(RaftFlight flight) => _held.Add(flight);

    /// <summary>Puts the delayed messages back in flight.</summary>
    public void Release()
    {
        _flights.AddRange(_held.Select(flight => flight with { WasHeld = true }));
        _held.Clear();
    }

    public bool IsBlocked(ulong from, ulong to) => _blocked.Contains((from, to));

    public void Block(ulong from, ulong to) => _blocked.Add((from, to));

    public void Unblock() => _blocked.Clear();

    /// <summary>Removes and returns all messages in flight from or to a node.</summary>
    public IReadOnlyList<Message> TakeAllOf(ulong node)
    {
        var taken = _flights.FindAll(flight => flight.Message.From == node || flight.Message.To == node);
        _flights.RemoveAll(taken.Contains);
        return [.. taken.Select(flight => flight.Message)];
    }
}
