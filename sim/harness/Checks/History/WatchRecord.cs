using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>One logical watch: everything it delivered to its user, across all its streams.</summary>
internal sealed class WatchRecord
{
    private readonly List<WatchItem> _items = [];

    internal WatchRecord(int id, int client, WatchRequest request, long invoked, TimeSpan invokedAt)
    {
        Id = id;
        Client = client;
        Request = request;
        Invoked = invoked;
        InvokedAt = invokedAt;
    }

    /// <summary>The index among the watches of the history, from 0.</summary>
    public int Id { get; }

    /// <summary>The client that created the watch.</summary>
    public int Client { get; }

    /// <summary>The watch's request.</summary>
    public WatchRequest Request { get; }

    /// <summary>The sequence number of the request.</summary>
    public long Invoked { get; }

    /// <summary>The virtual time of the request.</summary>
    public TimeSpan InvokedAt { get; }

    /// <summary>What the user received, in order.</summary>
    public IReadOnlyList<WatchItem> Items => _items;

    /// <summary>True until the server or the user ends the watch.</summary>
    public bool IsLive => _items.Count == 0 || _items[^1] is not (WatchCompacted or WatchCanceled or WatchClosed);

    /// <summary>The members that sent its responses, with their Raft terms. Only used to measure coverage.</summary>
    internal HashSet<(ulong Member, ulong Term)> Sources { get; } = [];

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => $"watch {Id} of client {Client} ({Request})";

    internal void Add(WatchItem item) => _items.Add(item);
}
