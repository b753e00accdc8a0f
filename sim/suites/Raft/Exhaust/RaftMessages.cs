using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Sim.ModelChecker;

namespace Vigil.Sim.Suites;

/// <summary>Numbers the distinct messages of a search, and orders the messages in flight. Thread-safe.</summary>
/// <param name="overtakes">See <see cref="SmallScope.Overtakes"/>.</param>
internal sealed class RaftMessages(bool overtakes)
{
    private readonly StateHasher _hasher = new(IgnoredFields.Rules, tracksIdentity: false);
    private readonly StateNumbers _numbers = new();
    private readonly AppendOnlyList<(Message Message, ulong Hash)> _messages = new();

    /// <summary>Gets a message by its number.</summary>
    public Message this[int number] => _messages[number].Message;

    /// <summary>Returns the number of a message.</summary>
    public int NumberOf(Message message)
    {
        var hash = _hasher.Hash(message);
        lock (_numbers)
        {
            return _numbers.TryAdd(hash, out var number) ? _messages.Add((message, hash)) : number;
        }
    }

    /// <summary>Whether a message in flight can arrive next.</summary>
    public bool CanArrive(int[] flights, int index) =>
        index == 0 || RankOf(flights[index - 1]) != RankOf(flights[index]);

    /// <summary>Adds a message to the messages in flight, which are grouped by their link.</summary>
    /// <remarks>
    /// A group is in the order of sending. If messages can overtake each other, that order doesn't matter, and the
    /// group is sorted by content.
    /// </remarks>
    public int[] Insert(int[] flights, int number)
    {
        var index = flights.Length;
        while (index > 0 && RankOf(number).CompareTo(RankOf(flights[index - 1])) < 0)
        {
            index--;
        }

        return [.. flights.AsSpan(0, index), number, .. flights.AsSpan(index)];
    }

    private (ulong From, ulong To, ulong Content) RankOf(int number)
    {
        var (message, hash) = _messages[number];
        return (message.From, message.To, overtakes ? hash : 0);
    }
}
