using System.Collections.Concurrent;
using System.Diagnostics;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>
/// Traces proposals through the logs of all members: the trace of a put contains the sync and the application of its
/// entry on each member. Thread-safe.
/// </summary>
/// <remarks>
/// An entry's origin and sequence identify its trace; other members receive this with the messages that contain the
/// entry. Until a request is traced for the first time, all of this costs a single comparison.
/// </remarks>
internal sealed class NodeTraces
{
    /// <summary>
    /// The number of entries to remember. An applied entry is not forgotten at once, since it may still have to be
    /// sent to members that are behind.
    /// </summary>
    private const int MaxKnown = 1000;

    private readonly ConcurrentDictionary<(ulong Origin, ulong Sequence), ActivityContext> _known = new();

    /// <summary>The same keys, oldest first.</summary>
    private readonly ConcurrentQueue<(ulong Origin, ulong Sequence)> _order = new();

    private volatile bool _isUsed;

    /// <summary>Starts to trace a proposal.</summary>
    /// <returns>An activity for the wait until it is applied; null if the caller is not traced.</returns>
    public Activity? Propose(ulong origin, ulong sequence)
    {
        if (Activity.Current is not { Recorded: true } || Tracing.Source.StartActivity("propose") is not { } activity)
        {
            return null;
        }

        Add((origin, sequence), activity.Context);
        return activity;
    }

    /// <summary>Adds the sync of traced entries.</summary>
    public void Synced(IReadOnlyList<Entry> entries, TimeSpan duration)
    {
        if (!_isUsed)
        {
            return;
        }

        foreach (var entry in entries)
        {
            if (StoreProposal.KeyOf(entry.Data.Span) is { } key && _known.TryGetValue(key, out var parent))
            {
                Tracing.Add("sync", parent, duration, entry.Index);
            }
        }
    }

    /// <summary>Adds the application of a traced entry.</summary>
    public void Applied(Entry entry, TimeSpan duration)
    {
        if (_isUsed && StoreProposal.KeyOf(entry.Data.Span) is { } key && _known.TryGetValue(key, out var parent))
        {
            Tracing.Add("apply", parent, duration, entry.Index);
        }
    }

    /// <summary>Adds the traces of a batch's entries to it, for the receiving member.</summary>
    public void AddTo(RaftBatch batch)
    {
        if (!_isUsed)
        {
            return;
        }

        foreach (var entry in batch.Messages.SelectMany(message => message.Entries))
        {
            if (StoreProposal.KeyOf(entry.Data.Span) is { } key && _known.TryGetValue(key, out var parent))
            {
                batch.Traced.Add(new Traced
                {
                    Origin = key.Origin,
                    Sequence = key.Sequence,
                    Parent = $"00-{parent.TraceId}-{parent.SpanId}-01",
                });
            }
        }
    }

    /// <summary>Takes the traces from another member's batch.</summary>
    public void Learn(RaftBatch batch)
    {
        foreach (var traced in batch.Traced)
        {
            if (ActivityContext.TryParse(traced.Parent, null, isRemote: true, out var parent))
            {
                Add((traced.Origin, traced.Sequence), parent);
            }
        }
    }

    private void Add((ulong Origin, ulong Sequence) key, ActivityContext parent)
    {
        _isUsed = true;
        if (!_known.TryAdd(key, parent))
        {
            return;
        }

        _order.Enqueue(key);
        if (_order.Count > MaxKnown && _order.TryDequeue(out var oldest))
        {
            _known.TryRemove(oldest, out _);
        }
    }
}
