using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Reads the batches of a segment, up to its end or to the first invalid one. Read-only.</summary>
internal sealed class SegmentReader : IDisposable
{
    private readonly FileWindow _file;

    private SegmentReader(FileWindow file, string name, SegmentHeader header)
    {
        _file = file;
        Name = name;
        Header = header;
        Offset = SegmentHeader.SectorBytes;
        NextBatch = header.FirstBatch;
        LastSum = header.PreviousSum;
        SyncedTo = Offset;
    }

    public string Name { get; }

    public SegmentHeader Header { get; }

    /// <summary>The offset of the next batch.</summary>
    public long Offset { get; private set; }

    /// <summary>The offset up to which the segment was durable when the last batch that was read was written.</summary>
    public long SyncedTo { get; private set; }

    /// <summary>The number of the next batch.</summary>
    public long NextBatch { get; private set; }

    /// <summary>The checksum of the last batch that was read.</summary>
    public uint LastSum { get; private set; }

    public long Length => _file.Length;

    /// <summary>
    /// The reason why there is no valid batch at <see cref="Offset"/>; null if the segment ends there, or has only
    /// zeros from there on.
    /// </summary>
    public string? Trouble { get; private set; }

    /// <summary>Opens a segment and reads its header.</summary>
    /// <exception cref="StorageException">The header is invalid.</exception>
    public static async ValueTask<SegmentReader> OpenAsync(
        IDisk disk, long sequence, StorageOptions options)
    {
        var name = FileNames.Segment(sequence);
        var file = new FileWindow(await disk.OpenAsync(name, create: false), options.Scale);
        try
        {
            var sector = await file.ReadAsync(0, SegmentHeader.SectorBytes);
            var header = SegmentHeader.Read(sector.Span, out var trouble)
                ?? throw Refusals.Damaged(disk, name, 0, trouble);
            return header.Sequence == sequence
                ? new SegmentReader(file, name, header)
                : throw Refusals.Damaged(disk, name, 0, $"it is segment {header.Sequence} under another name");
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Reads the next batch; returns null at the end of the segment, or if there is <see cref="Trouble"/>.
    /// </summary>
    public async ValueTask<Batch?> NextAsync()
    {
        if (Offset >= Length || Trouble is not null)
        {
            return null;
        }

        var bytes = await _file.ReadAsync(Offset, BatchHeader.Bytes);
        if (BatchHeader.Read(bytes.Span, Offset, Header.Sum, out var sum) is not { } header)
        {
            return await _file.IsBlankFromAsync(Offset) ? null : Fail("no batch begins there");
        }

        if (header.Number != NextBatch || header.PreviousSum != LastSum)
        {
            return Fail($"batch {header.Number} does not follow the previous batch, {NextBatch - 1}");
        }

        if (header.Length > Length - Offset - BatchHeader.Bytes)
        {
            return Fail($"the file ends within batch {header.Number}");
        }

        var body = await _file.ReadAsync(Offset + BatchHeader.Bytes, header.Length);
        if (Checksum.Add(~Header.Sum, body.Span) != header.BodySum)
        {
            return Fail($"the checksum of batch {header.Number} is wrong");
        }

        if (BatchFrame.ReadAll(body, header.Frames) is not { } frames)
        {
            return Fail($"batch {header.Number} does not consist of {header.Frames} frames");
        }

        Offset = header.End;
        SyncedTo = header.SyncedTo;
        NextBatch++;
        LastSum = sum;
        return new Batch(header, frames);
    }

    /// <summary>Searches for a valid batch after the invalid one.</summary>
    /// <param name="syncedBeyond">
    /// Only finds batches that were written when more than this offset was durable. With <see cref="Offset"/>, such a
    /// batch proves that the invalid part is corrupt, and not an unfinished write.
    /// </param>
    public async ValueTask<BatchHeader?> FindLaterAsync(long syncedBeyond)
    {
        for (var at = Offset + SegmentHeader.SectorBytes; at < Length; at += SegmentHeader.SectorBytes)
        {
            var bytes = await _file.ReadAsync(at, BatchHeader.Bytes);
            if (BatchHeader.Read(bytes.Span, at, Header.Sum, out _) is { } header && header.SyncedTo > syncedBeyond)
            {
                return header;
            }
        }

        return null;
    }

    /// <summary>Skips the invalid part and continues with a later batch.</summary>
    public void GoOn(BatchHeader later)
    {
        (Offset, NextBatch, LastSum, Trouble) = (later.Offset, later.Number, later.PreviousSum, null);
    }

    public void Dispose() => _file.Dispose();

    private Batch? Fail(string trouble)
    {
        Trouble = trouble;
        return null;
    }
}
