namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>
/// The state of a small cluster, encoded as numbers. States are equal when the same behavior can follow.
/// </summary>
internal sealed class ClusterState : IEquatable<ClusterState>
{
    private readonly int _hash;

    /// <param name="locals">The state of each machine.</param>
    /// <param name="lanes">The number of events of each lane that have happened.</param>
    /// <param name="isCut">Whether the links that the script cuts are currently cut.</param>
    /// <param name="floors">For each read, the commit index known when it was requested.</param>
    /// <param name="flights">
    /// The numbers of the messages in flight, grouped by link: in the order sent, or in ascending order if messages
    /// may overtake each other.
    /// </param>
    public ClusterState(LocalState[] locals, byte[] lanes, bool isCut, byte[] floors, int[] flights)
    {
        (Locals, Lanes, IsCut, Floors, Flights) = (locals, lanes, isCut, floors, flights);
        var hash = isCut ? 17u : 19u;
        unchecked
        {
            foreach (var local in locals)
            {
                hash = Mix(hash, (uint)local.Number);
            }

            foreach (var lane in lanes)
            {
                hash = Mix(hash, lane);
            }

            foreach (var flight in flights)
            {
                hash = Mix(hash, (uint)flight);
            }

            foreach (var floor in floors)
            {
                hash = Mix(hash, floor);
            }

            _hash = (int)hash;
        }
    }

    public LocalState[] Locals { get; }

    public byte[] Lanes { get; }

    public bool IsCut { get; }

    public byte[] Floors { get; }

    public int[] Flights { get; }

    /// <summary>The index in the order of discovery.</summary>
    public int Number { get; set; } = -1;

    /// <inheritdoc/>
    public bool Equals(ClusterState? other) =>
        other is not null
        && _hash == other._hash
        && IsCut == other.IsCut
        && Locals.AsSpan().SequenceEqual(other.Locals)
        && Lanes.AsSpan().SequenceEqual(other.Lanes)
        && Flights.AsSpan().SequenceEqual(other.Flights)
        && Floors.AsSpan().SequenceEqual(other.Floors);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ClusterState);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    private static uint Mix(uint hash, uint value)
    {
        unchecked
        {
            hash = (hash ^ value) * 0x9E3779B1u;
            return hash ^ (hash >> 15);
        }
    }
}
