using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Appends to the last segment of the log, and keeps the list of its segments.</summary>
/// <remarks>Not thread-safe: see <see cref="LogStore"/>.</remarks>
internal sealed class LogAppender : IDisposable
{
    private readonly IDisk _disk;
    private readonly StorageIdentity _identity;
    private readonly StorageOptions _options;
    private readonly AtomicFileWriter _atomicWriter;
    private readonly WriteGuard _guard;
    private readonly List<SegmentPlace> _segments;
    private readonly BatchWriter _batch;
    private SegmentWriter _writer;
    private HardState _hardState;
    private long _last;
    private long _lastTerm;
    private long _appended;

    public LogAppender(
        IDisk disk,
        StorageIdentity identity,
        StorageOptions options,
        AtomicFileWriter atomicWriter,
        WriteGuard guard,
        LogRecovery found,
        SegmentWriter writer)
    {
        _disk = disk;
        _identity = identity;
        _options = options;
        SegmentBytes = options.SegmentBytes;
        _atomicWriter = atomicWriter;
        _guard = guard;
        _segments = [.. found.Segments];
        _writer = writer;
        _batch = new BatchWriter(options.Scale);
        (_hardState, _last, _lastTerm) = (found.Tail.HardState, found.Tail.Last, found.Tail.LastTerm);
        var covered = found.Snapshots.Latest?.Index ?? 0;
        _appended = found.Tail.Entries.Where(entry => entry.Index > covered).Sum(entry => entry.Size);
    }

    /// <summary>
    /// The total number of appended bytes; it starts at the size of the entries after the latest snapshot. Thread-safe.
    /// </summary>
    public long AppendedBytes => Interlocked.Read(ref _appended);

    /// <inheritdoc cref="LogStore.Space"/>
    public DiskSpace? Space { get; init; }

    /// <summary>Frees space for an append that has found the disk full; null without <see cref="Space"/>.</summary>
    public Func<ValueTask>? MakeRoom { get; set; }

    /// <summary>The size at which a segment is closed. It never exceeds the configured size.</summary>
    public long SegmentBytes
    {
        get;
        set => field = Math.Min(value, _options.SegmentBytes);
    }

    /// <summary>The size of the batches in all segments, which the next start has to read.</summary>
    public long TotalBytes => _segments.SkipLast(1).Sum(static segment => segment.Bytes) + _writer.Offset;

    public void Dispose() => _writer.Dispose();

    /// <summary>Frees the zeros after the end of the WAL, if the disk is full.</summary>
    public async ValueTask TrimIfFullAsync()
    {
        if (Space is { } space && space.FreeBytes < space.ReserveBytes)
        {
            _batch.Reset();
            _batch.Add(_hardState);
            await _writer.TrimAsync(_batch, space);
            _batch.Reset();
        }
    }

    /// <summary>
    /// Appends atomically: after a crash, either all of it exists or nothing. Only very large appends are split into
    /// several batches.
    /// </summary>
    /// <param name="hardState">The new hard state; null if it is unchanged.</param>
    /// <param name="entries">
    /// Entries without gaps that continue the log. If they overlap with existing ones, those are replaced from the
    /// first index on.
    /// </param>
    /// <param name="sync">Whether this append and all previous ones are durable when the call returns.</param>
    /// <exception cref="IOException">The disk failed, now or earlier. The append must be treated as failed.</exception>
    public async ValueTask AppendAsync(HardState? hardState, IReadOnlyList<Entry> entries, bool sync)
    {
        _guard.Begin();
        try
        {
            Invariant.Holds(entries.Count == 0 || entries[0].Index <= _last + 1, "The entry leaves a gap in the WAL.");
            if (_writer.Offset >= SegmentBytes && Space is not { UsableBytes: < 0 })
            {
                await RollAsync();
            }

            var wasFilling = _writer.IsFilling;
            var added = 0;
            if (hardState is { } state)
            {
                _batch.Add(state);
            }

            foreach (var entry in entries)
            {
                Invariant.Holds(entry.Index == entries[0].Index + added++, "The entries are not consecutive.");
                if (_batch.IsFull)
                {
                    await WriteBatchAsync();
                }

                _batch.Add(entry);
            }

            if (_batch.Frames > 0)
            {
                await WriteBatchAsync();
            }

            _hardState = hardState ?? _hardState;
            if (entries.Count > 0)
            {
                (_last, _lastTerm) = (entries[^1].Index, entries[^1].Term);
            }

            if (sync)
            {
                await _writer.SyncAsync();
            }

            if (wasFilling && !_writer.IsFilling)
            {
                await TrimIfFullAsync();
            }
        }
        catch (IOException e)
        {
            throw _guard.Fail($"appending to {_writer.Name}", e);
        }
        finally
        {
            _batch.Reset();
            _guard.End();
        }
    }

    /// <summary>Makes a higher commit index durable, so that the next start applies the entries up to it.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public ValueTask SaveCommitAsync(long commit) => commit > _hardState.Commit
        ? AppendAsync(_hardState with { Commit = commit }, [], sync: true)
        : ValueTask.CompletedTask;

    /// <summary>Continues in a new segment, so that all entries so far can be deleted after a snapshot.</summary>
    /// <exception cref="IOException">The disk failed, now or earlier.</exception>
    public async ValueTask CutAsync()
    {
        if (Space is not null && _writer.IsEmpty)
        {
            return;
        }

        _guard.Begin();
        try
        {
            await RollAsync();
        }
        catch (IOException e)
        {
            throw _guard.Fail($"finishing {_writer.Name}", e);
        }
        finally
        {
            _guard.End();
        }
    }

    /// <summary>Continues after a snapshot, in a segment that makes all older ones invalid.</summary>
    /// <param name="snapshot">Durable already.</param>
    /// <param name="hardState">The new hard state; <c>default</c> to keep the current one.</param>
    public async ValueTask RestartAsync(Snapshot snapshot, HardState hardState)
    {
        var state = hardState == default ? _hardState : hardState;
        await BeginSegmentAsync(new SegmentHeader
        {
            Identity = _identity,
            Sequence = _writer.Sequence + 1,
            Restarts = true,
            FirstIndex = snapshot.Index + 1,
            PreviousTerm = snapshot.Term,
            FirstBatch = _writer.NextBatch,
            PreviousSum = _writer.LastSum,
            HardState = state,
        });
        (_hardState, _last, _lastTerm) = (state, snapshot.Index, snapshot.Term);
    }

    /// <summary>Removes all segments but the last from the log, and returns their names for deletion.</summary>
    public string[] TakeOlderSegments() => TakeSegments(_segments.Count - 1);

    /// <summary>
    /// Removes the segments that only have entries before <paramref name="limit"/>, and returns their names for
    /// deletion.
    /// </summary>
    /// <remarks>A segment may begin at a lower index than the one before it, if entries were replaced there.</remarks>
    public string[] TakeSegmentsBefore(long limit) =>
        TakeSegments(Math.Max(0, _segments.FindLastIndex(segment => segment.FirstIndex <= limit)));

    private async ValueTask WriteBatchAsync() =>
        Interlocked.Add(ref _appended, await _writer.WriteAsync(_batch, MakeRoom));

    /// <summary>
    /// Continues in a new segment. The old one is synced first, so an invalid batch in any segment but the last is
    /// always corruption, never an unfinished write.
    /// </summary>
    private async ValueTask RollAsync()
    {
        await _writer.SyncAsync();
        await BeginSegmentAsync(new SegmentHeader
        {
            Identity = _identity,
            Sequence = _writer.Sequence + 1,
            FirstIndex = _last + 1,
            PreviousTerm = _lastTerm,
            FirstBatch = _writer.NextBatch,
            PreviousSum = _writer.LastSum,
            HardState = _hardState,
        });
    }

    private async ValueTask BeginSegmentAsync(SegmentHeader header)
    {
        var next = await CreateSegmentAsync(header);
        _segments[^1] = _segments[^1] with { Bytes = _writer.Offset };
        _writer.Dispose();
        _writer = next;
        _segments.Add(new SegmentPlace(header.Sequence, header.FirstIndex));
    }

    private async ValueTask<SegmentWriter> CreateSegmentAsync(SegmentHeader header)
    {
        var fillBytes = Space is { IsLow: true } ? 0 : _options.FillBytes;
        var options = _options with { SegmentBytes = SegmentBytes, FillBytes = fillBytes };
        try
        {
            return await SegmentWriter.CreateAsync(_disk, _atomicWriter, header, options);
        }
        catch (IOException e) when (Space is not null && DiskSpace.IsFull(e))
        {
            await Space.ReleaseAsync();
            return await SegmentWriter.CreateAsync(_disk, _atomicWriter, header, options with { FillBytes = 0 });
        }
    }

    private string[] TakeSegments(int count)
    {
        string[] names = [.. _segments.Take(count).Select(static segment => FileNames.Segment(segment.Sequence))];
        _segments.RemoveRange(0, count);
        return names;
    }
}
