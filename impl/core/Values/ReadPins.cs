namespace Vigil.Core;

/// <summary>
/// Tracks who may use files of segments outside the store's lock. A file that is no longer needed is deleted only when
/// all pins that were taken before are released. Thread-safe.
/// </summary>
internal sealed class ReadPins
{
    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly LinkedList<long> _held = [];
    private readonly LinkedList<Keeper> _kept = [];
    private long _taken;

    /// <summary>The number of the oldest pin that is held, and that of the next one to be taken.</summary>
    /// <remarks>They are equal if none is held.</remarks>
    public (long Oldest, long Next) Numbers
    {
        get
        {
            lock (_gate)
            {
                return (_held.First?.Value ?? _taken, _taken);
            }
        }
    }

    /// <summary>Takes a pin, before positions are taken from the index. Dispose it once.</summary>
    public IDisposable Take()
    {
        lock (_gate)
        {
            return new Pin<long>(this, _held.AddLast(_taken++));
        }
    }

    /// <summary>Keeps only the files of some versions, for a reader that takes long. Dispose the result once.</summary>
    /// <remarks>Call it while the pin with which they were found is held.</remarks>
    /// <param name="entries">The versions.</param>
    /// <param name="onObsolete">Called repeatedly while a file stays only for such readers; null for none.</param>
    public IDisposable Keep(IEnumerable<IndexEntry> entries, Action? onObsolete = null)
    {
        var segments = new HashSet<ValueSegment>();
        ValueSegment? previous = null;
        foreach (var entry in entries)
        {
            if (entry.Version.Segment != previous)
            {
                segments.Add(previous = entry.Version.Segment);
            }
        }

        lock (_gate)
        {
            return new Pin<Keeper>(this, _kept.AddLast(new Keeper(segments, onObsolete)));
        }
    }

    /// <summary>The numbers of the files that <see cref="Keep"/> keeps. Read <see cref="Numbers"/> first.</summary>
    public HashSet<long> FindKeptFiles()
    {
        lock (_gate)
        {
            return [.. _kept.SelectMany(static keeper => keeper.Segments).Select(static segment => segment.Number)];
        }
    }

    /// <summary>The memory of the segments that only <see cref="Keep"/> keeps alive.</summary>
    public long CountKeptGarbage()
    {
        lock (_gate)
        {
            var segments = _kept.SelectMany(static keeper => keeper.Segments);
            return segments.Where(static one => one is { IsInMemory: true, IsDead: true }).Distinct()
                .Sum(static one => one.Bytes);
        }
    }

    /// <summary>Notifies the readers that keep some files from being deleted.</summary>
    public void ReportObsolete(IReadOnlySet<long> files)
    {
        List<Keeper> keepers;
        lock (_gate)
        {
            keepers = [.. _kept.Where(keeper => keeper.Segments.Any(segment => files.Contains(segment.Number)))];
        }

        keepers.ForEach(static keeper => keeper.OnObsolete?.Invoke());
    }

    private sealed record Keeper(HashSet<ValueSegment> Segments, Action? OnObsolete);

    private sealed class Pin<T>(ReadPins pins, LinkedListNode<T> node) : IDisposable
    {
        public void Dispose()
        {
            lock (pins._gate)
            {
                node.List?.Remove(node);
            }
        }
    }
}
