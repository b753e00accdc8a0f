using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Appends batches to the last segment of the log. Not thread-safe.</summary>
internal sealed class SegmentWriter : IDisposable
{
    private static readonly byte[] Zeros = new byte[64 << 10];

    private readonly IDiskFile _file;
    private readonly StorageOptions _options;
    private readonly SegmentFill _fill;
    private readonly uint _seed;

    /// <summary>The length of the file. There are only zeros after <see cref="Offset"/>.</summary>
    private long _end;

    /// <summary>The length that the file is certain to have after a crash.</summary>
    private long _durableEnd;

    /// <summary>Continues an existing segment.</summary>
    /// <param name="file">The segment's file; the writer disposes it.</param>
    /// <param name="header">The segment's header.</param>
    /// <param name="offset">The offset of the next batch; everything before it must be durable.</param>
    /// <param name="nextBatch">The number of the next batch.</param>
    /// <param name="lastSum">The checksum of the previous batch.</param>
    /// <param name="options">The configuration of the log.</param>
    public SegmentWriter(
        IDiskFile file, SegmentHeader header, long offset, long nextBatch, uint lastSum, StorageOptions options)
    {
        _file = file;
        _options = options;
        _fill = header.Fill;
        _durableEnd = _end = file.Length;
        _seed = header.Sum;
        Name = FileNames.Segment(header.Sequence);
        Sequence = header.Sequence;
        (Offset, SyncedTo, NextBatch, LastSum) = (offset, offset, nextBatch, lastSum);
    }

    public string Name { get; }

    public long Sequence { get; }

    /// <summary>The offset of the next batch.</summary>
    public long Offset { get; private set; }

    /// <summary>The offset up to which everything is durable.</summary>
    public long SyncedTo { get; private set; }

    public long NextBatch { get; private set; }

    public uint LastSum { get; private set; }

    /// <summary>Whether zeros are written ahead of the batches. It ends when the disk is full.</summary>
    public bool IsFilling { get; private set; } = true;

    /// <summary>Whether the segment has no batches.</summary>
    public bool IsEmpty => Offset == SegmentHeader.SectorBytes;

    /// <summary>Creates an empty segment, which is durable when this returns.</summary>
    public static async ValueTask<SegmentWriter> CreateAsync(
        IDisk disk, AtomicFileWriter atomicWriter, SegmentHeader header, StorageOptions options)
    {
        var name = FileNames.Segment(header.Sequence);
        var bytes = (header with { Fill = new SegmentFill(options.FillBytes, options.SegmentBytes) }).Write();
        var written = SegmentHeader.Read(bytes, out _)
            ?? throw Invariant.Unreachable("Written data could not be read back.");
        var zeros = ZerosOf(written.Fill.LengthAt(bytes.Length) - bytes.Length, options.Scale);
        await atomicWriter.WriteAsync(name, [bytes, .. zeros]);
        var file = await disk.OpenAsync(name, create: false);
        return new SegmentWriter(file, written, bytes.Length, header.FirstBatch, header.PreviousSum, options);
    }

    /// <summary>Writes a batch with a single call to the disk. It is durable after <see cref="SyncAsync"/>.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="makeRoom">Frees space for a second attempt if the disk is full; null for no such attempt.</param>
    /// <returns>The size of the batch in bytes.</returns>
    public async ValueTask<int> WriteAsync(BatchWriter batch, Func<ValueTask>? makeRoom)
    {
        // Recovery takes the file for truncated if it lacks the zeros after the offset that a batch calls durable.
        var syncedTo = _fill.Limit(SyncedTo, _durableEnd);
        var bytes = batch.Close(NextBatch, Offset, syncedTo, LastSum, _seed, out var sum);
        try
        {
            await _file.WriteAsync(Offset, bytes);
        }
        catch (IOException e) when (makeRoom is not null && DiskSpace.IsFull(e))
        {
            await makeRoom();
            await _file.WriteAsync(Offset, bytes);
        }

        Offset += bytes.Length;
        NextBatch++;
        LastSum = sum;
        await FillAsync();

        return bytes.Length;
    }

    /// <summary>Makes all previous writes durable.</summary>
    public async ValueTask SyncAsync()
    {
        if (SyncedTo == Offset)
        {
            return;
        }

        var to = Offset;
        await _file.SyncAsync();

        SyncedTo = to;
        _durableEnd = _end;
    }

    /// <summary>Stops filling, and returns most of the zeros to a full disk.</summary>
    /// <param name="batch">Any batch. It is written first, so that recovery accepts the shorter file.</param>
    /// <param name="space">The disk's space.</param>
    public async ValueTask TrimAsync(BatchWriter batch, DiskSpace space)
    {
        IsFilling = false;
        var length = Math.Max(_fill.LengthAt(SegmentHeader.SectorBytes), Offset + (2 * space.MarginBytes));
        if (length < _file.Length)
        {
            _durableEnd = Math.Min(_durableEnd, length);
            await WriteAsync(batch, space.ReleaseAsync);
            await SyncAsync();
            await _file.TruncateAsync(length);
            _durableEnd = _end = length;
        }
    }

    public void Dispose() => _file.Dispose();

    /// <summary>
    /// Gets zeros with a total length of <paramref name="length"/>, in parts; nothing if it is below 1.
    /// </summary>
    public static IEnumerable<ReadOnlyMemory<byte>> ZerosOf(long length, StorageScale scale)
    {
        for (; length > 0; length -= scale.ZeroBytes)
        {
            yield return Zeros.AsMemory(0, (int)Math.Min(scale.ZeroBytes, length));
        }
    }

    private async ValueTask FillAsync()
    {
        _end = Math.Max(_end, Offset);
        try
        {
            foreach (var zeros in ZerosOf(IsFilling ? _fill.LengthAt(Offset) - _end : 0, _options.Scale))
            {
                await _file.WriteAsync(_end, zeros);
                _end += zeros.Length;
            }
        }
        catch (IOException e) when (_options.Survives(e))
        {
            IsFilling = false;
        }
    }
}
