using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>
/// Recovers a log after a crash. First it reads and validates everything; only if all is valid does it change
/// anything.
/// </summary>
internal sealed class LogRecovery(IDisk disk, StorageIdentity identity, StorageOptions options)
{
    private readonly List<SegmentPlace> _segments = [];
    private readonly List<string> _leftovers = [];
    private readonly List<string> _damaged = [];

    /// <summary>The last segment and what is known about its end, for the repair.</summary>
    private (
        SegmentHeader Header, long End, long Length, bool HasUnfinished, long SyncedTo, long NextBatch, uint LastSum)
        _last;
    private LogTail? _tail;

    /// <summary>The valid segments, in order.</summary>
    public IReadOnlyList<SegmentPlace> Segments => _segments;

    /// <summary>The snapshots, both readable and corrupt.</summary>
    public SnapshotFiles Snapshots { get; } = new();

    /// <summary>The numbers of the files of values.</summary>
    public IReadOnlyList<long> Values { get; private set; } = [];

    /// <summary>The log; available after <see cref="ReadAsync"/>.</summary>
    public LogTail Tail => _tail ?? throw Invariant.Unreachable("The WAL was not read yet.");

    /// <summary>Creates a recovery, and calls <see cref="ReadAsync"/>.</summary>
    public static async ValueTask<(LogRecovery, Recovered)> StartAsync(
        IDisk disk, StorageIdentity identity, StorageOptions options)
    {
        try
        {
            var recovery = new LogRecovery(disk, identity, options);
            return (recovery, await recovery.ReadAsync());
        }
        catch (StorageException) when (options.CoveredBytesMax < long.MaxValue)
        {
            // If the latest snapshot is unusable, an older snapshot and the skipped entries may replace it.
            return await StartAsync(disk, identity, options with { CoveredBytesMax = long.MaxValue });
        }
    }

    /// <summary>Reads and validates everything, without changing anything.</summary>
    /// <exception cref="StorageException">The data can't be used.</exception>
    public async ValueTask<Recovered> ReadAsync()
    {
        var names = await disk.ListAsync();
        _leftovers.AddRange(names.Where(FileNames.IsTemporary));
        Values = [.. names.Select(FileNames.ReadValues).OfType<long>()];
        await ReadLogAsync(names);
        var snapshot = await ReadSnapshotAsync(names);
        return new Recovered(
            Tail.HardState, snapshot, [.. Tail.Entries], _last.HasUnfinished ? _last.Length - _last.End : 0)
        {
            DamagedSnapshots = _damaged,
        };
    }

    /// <summary>
    /// Makes the recovered data durable, removes the leftovers of a crash, and opens the end of the log for
    /// appending.
    /// </summary>
    public async ValueTask<SegmentWriter> RepairAsync(AtomicFileWriter atomicWriter)
    {
        var file = await disk.OpenAsync(FileNames.Segment(_last.Header.Sequence), create: false);
        try
        {
            await ClearTailAsync(file);

            await RewriteUnsyncedAsync(file);
            await file.SyncAsync();

            // The file names may not be durable yet. Without this sync, another crash could undo a rename, although
            // the files that it replaced have been deleted.
            await atomicWriter.SyncNamesAsync();

            foreach (var name in _leftovers)
            {
                await disk.DeleteAsync(name);
            }

            if (_leftovers.Count > 0)
            {
                await atomicWriter.SyncNamesAsync();
            }

            return new SegmentWriter(file, _last.Header, _last.End, _last.NextBatch, _last.LastSum, options);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <remarks>
    /// If the segment is prefilled, it is overwritten with zeros in place: its length must never decrease, not even
    /// if the process crashes here.
    /// </remarks>
    private async ValueTask ClearTailAsync(IDiskFile file)
    {
        var fill = _last.Header.Fill;
        if (fill.Bytes == 0)
        {
            if (file.Length > _last.End)
            {
                await file.TruncateAsync(_last.End);
            }

            return;
        }

        var at = _last.HasUnfinished ? _last.End : file.Length;

        // The disk may be full. The next append adds the missing zeros if it can.
        var length = options.ReadDisk is null ? Math.Max(file.Length, fill.LengthAt(_last.End)) : file.Length;
        foreach (var zeros in SegmentWriter.ZerosOf(length - at, options.Scale))
        {
            await file.WriteAsync(at, zeros);
            at += zeros.Length;
        }
    }

    /// <remarks>
    /// The data may come from the page cache of a process that died before its sync, or whose sync failed. In the
    /// latter case, the pages are marked as clean although they are not on the device, so another sync would succeed
    /// without writing them. Therefore they are written again before anything relies on them.
    /// </remarks>
    private async ValueTask RewriteUnsyncedAsync(IDiskFile file)
    {
        if (_last.SyncedTo == _last.End)
        {
            return;
        }

        var bytes = new byte[(int)Math.Min(_last.End - _last.SyncedTo, options.Scale.CopiedBytes)];
        for (var at = _last.SyncedTo; at < _last.End; at += bytes.Length)
        {
            var read = await file.ReadAsync(at, bytes.AsMemory(0, (int)Math.Min(bytes.Length, _last.End - at)));
            await file.WriteAsync(at, bytes.AsMemory(0, read));
        }
    }

    private static long LatestSnapshotIn(IEnumerable<string> names) =>
        names.Max(static name => FileNames.ReadSnapshot(name)?.Index) ?? 0;

    private async ValueTask ReadLogAsync(IReadOnlyList<string> names)
    {
        var sequences = names.Select(FileNames.ReadSegment).OfType<long>().Order().ToArray();
        var headers = await ReadHeadersAsync(sequences);
        _leftovers.AddRange(sequences.Where(sequence => sequence < headers[0].Sequence).Select(FileNames.Segment));
        _tail = new LogTail(headers[0]) { Covered = (LatestSnapshotIn(names), options.CoveredBytesMax) };
        (uint Sum, long Batch)? before = null;
        for (var i = 0; i < headers.Count; i++)
        {
            var header = headers[i];
            var name = FileNames.Segment(header.Sequence);
            if (before is { } end && (header.PreviousSum != end.Sum || header.FirstBatch != end.Batch))
            {
                throw Refusals.Damaged(
                    disk,
                    FileNames.Segment(header.Sequence - 1),
                    _last.End,
                    $"it ends with batch {end.Batch - 1}, but {name} continues after batch {header.FirstBatch - 1}");
            }

            if (i > 0 && !Tail.Follow(header))
            {
                throw Refusals.Damaged(
                    disk, name, 0, $"it begins at entry {header.FirstIndex} after entry {Tail.Last}");
            }

            using var reader = await SegmentReader.OpenAsync(disk, header.Sequence, options);
            await ReadBatchesAsync(reader, isLast: i == headers.Count - 1);
            CheckLength(reader, isLast: i == headers.Count - 1);
            var hasUnfinished = reader.Trouble is not null;
            _last = (
                header, reader.Offset, reader.Length, hasUnfinished, reader.SyncedTo, reader.NextBatch, reader.LastSum);
            before = (reader.LastSum, reader.NextBatch);
            _segments.Add(new SegmentPlace(header.Sequence, header.FirstIndex, reader.Offset));
        }
    }

    /// <summary>
    /// Reads the headers of the valid segments: from the last one that restarts the log, otherwise from the first
    /// one.
    /// </summary>
    private async ValueTask<List<SegmentHeader>> ReadHeadersAsync(long[] sequences)
    {
        var headers = new List<SegmentHeader>();
        foreach (var sequence in sequences.Reverse())
        {
            using var reader = await SegmentReader.OpenAsync(disk, sequence, options);
            if (reader.Header.Identity != identity)
            {
                throw Refusals.OtherIdentity(disk, reader.Name, reader.Header.Identity, identity);
            }

            if (headers.Count > 0 && headers[0].Sequence != sequence + 1)
            {
                throw Refusals.Missing(
                    disk, $"{FileNames.Segment(sequence + 1)} is missing from the middle of the WAL");
            }

            headers.Insert(0, reader.Header);
            if (reader.Header.Restarts)
            {
                break;
            }
        }

        return headers.Count > 0 ? headers : throw Refusals.Missing(disk, "there is no WAL segment (*.wal)");
    }

    private async ValueTask ReadBatchesAsync(SegmentReader reader, bool isLast)
    {
        while (await reader.NextAsync() is { } batch)
        {
            foreach (var frame in batch.Frames)
            {
                if (!Tail.Take(frame))
                {
                    throw Refusals.Damaged(
                        disk,
                        reader.Name,
                        batch.Header.Offset,
                        $"entry {frame.Entry?.Index} follows entry {Tail.Last}");
                }
            }
        }

        if (reader.Trouble is not { } trouble)
        {
            return;
        }

        if (!isLast)
        {
            throw Refusals.Damaged(disk, reader.Name, reader.Offset, trouble);
        }

        if (await reader.FindLaterAsync(syncedBeyond: reader.Offset) is { } proof)
        {
            throw Refusals.Damaged(
                disk,
                reader.Name,
                reader.Offset,
                $"{trouble}, although batch {proof.Number} at byte {proof.Offset} was written after this data was"
                + " durable");
        }
    }

    /// <summary>
    /// Checks that the last segment was not truncated: it must be at least as long as it was when the data in it
    /// became durable. Other segments are validated by the link from the next one.
    /// </summary>
    private void CheckLength(SegmentReader reader, bool isLast)
    {
        var made = reader.Header.Fill.LengthAt(reader.SyncedTo);
        if (isLast && reader.Length < made)
        {
            throw Refusals.Damaged(
                disk,
                reader.Name,
                reader.Length,
                $"the file ends there, but was created with {made} bytes: it was truncated, and the rest is lost");
        }
    }

    /// <summary>
    /// Reads the latest snapshot that matches the log. Snapshots that don't match were never activated.
    /// </summary>
    private async ValueTask<Snapshot?> ReadSnapshotAsync(IReadOnlyList<string> names)
    {
        Snapshot? latest = null;
        var places = names.Select(FileNames.ReadSnapshot).OfType<(long Index, long Term)>();
        foreach (var (index, term) in places.OrderDescending())
        {
            if (Tail.TermAt(index) != term)
            {
                _leftovers.Add(FileNames.Snapshot(index, term));
                continue;
            }

            if (latest is not null)
            {
                Snapshots.Add(index, term);
                continue;
            }

            using var file = await SnapshotFileReader.OpenAsync(
                disk, identity.ClusterId, index, term, options.Scale);
            latest = await ReadStateAsync(file);
            if (latest is not null)
            {
                Snapshots.Add(index, term);
            }
            else
            {
                _damaged.Add($"{FileNames.Snapshot(index, term)}: {file.Trouble}");
                Snapshots.AddDamaged(index, term);
            }
        }

        if (latest is null && Tail.First > 1)
        {
            var damaged = _damaged.Count > 0 ? $" that can be read ({string.Join("; ", _damaged)})" : "";
            throw Refusals.Missing(
                disk,
                $"the WAL begins at entry {Tail.First}, and there is no snapshot of the entries before it{damaged}");
        }

        return latest;
    }

    /// <returns>Null if it is damaged.</returns>
    private async ValueTask<Snapshot?> ReadStateAsync(SnapshotFileReader file)
    {
        if (options.StateReader?.Invoke(file.Length) is not { } state)
        {
            return await file.ReadAllAsync() is { } data ? file.Snapshot with { Data = data } : null;
        }

        while (await file.NextAsync() is { } part)
        {
            state.Add(part.Span);
        }

        return file.Trouble is null ? file.Snapshot with { State = state.End() } : null;
    }
}
