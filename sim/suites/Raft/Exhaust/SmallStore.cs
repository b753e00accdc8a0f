using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Sim.Suites;

/// <summary>The real store of a machine, and a client that watches it.</summary>
/// <remarks>
/// It applies the same commands as a real member. The store's contents are a function of the applied entries and the
/// client's actions, so the state consists of those and of the events delivered.
/// </remarks>
internal sealed class SmallStore
{
    private static readonly Bytes Key = Bytes.Copy("k"u8);

    private readonly WatchableStore _store = new(
        new StoreOptions { BufferEventsMax = 1, BatchEventsMax = 1, SyncRevisionsMax = 1 });

    private readonly List<long> _puts = [];
    private readonly List<long> _delivered = [];
    private WatchStream? _stream;
    private long _from;

    /// <summary>The parts of its state.</summary>
    public IReadOnlyList<object?> Parts => [_puts, _delivered, _stream is not null, _from];

    /// <summary>Creates a put as the data of a log entry.</summary>
    /// <param name="node">The node whose client proposes it.</param>
    /// <param name="number">The number of the put, which is also the value.</param>
    public static byte[] Put(ulong node, int number) => new StoreProposal(
        node, (ulong)number, 0, new WriteCommand(new PutOp(Key, Bytes.Copy([(byte)number])))).Write();

    /// <summary>Applies an entry. Empty entries change nothing.</summary>
    public void Apply(Entry entry)
    {
        if (StoreProposal.Is(entry.Data))
        {
            var command = StoreProposal.Read(entry.Data).Command;
            Invariant.Holds(_store.Apply(command).Error == StoreError.None, "A put must not be rejected.");
            _puts.Add(_store.CurrentRevision);
        }
    }

    /// <summary>Starts the client's watch of the key.</summary>
    /// <param name="from">The start revision; 0 for the current one.</param>
    public void Watch(long from)
    {
        _from = from == 0 ? _store.CurrentRevision + 1 : from;
        _stream = _store.OpenStream();
        _stream.Create(new WatchOptions { Range = KeyRange.Exact(Key), StartRevision = from });
    }

    /// <summary>
    /// Reads all pending events: every put since the start revision must be delivered exactly once and in order.
    /// </summary>
    public void Drain()
    {
        while (_stream is not null && _stream.TryRead(out var response))
        {
            foreach (var one in response.Events.Span)
            {
                _delivered.Add(one.Revision.Main);
            }
        }

        var owed = _puts.Where(revision => revision >= _from).ToArray();
        Invariant.Holds(
            _stream is null || _delivered.SequenceEqual(owed),
            $"A watch from {_from} delivers revisions {string.Join(' ', owed)}, not {string.Join(' ', _delivered)}.");
    }
}
