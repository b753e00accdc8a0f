using System.Buffers.Binary;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>A revision, and a time at which it had been written.</summary>
/// <param name="UtcTicks">The wall-clock time.</param>
/// <param name="Revision">The revision.</param>
internal readonly record struct RevisionTime(long UtcTicks, long Revision);

/// <summary>The file with the ages of revisions. Without it, history is only retained for longer.</summary>
/// <remarks><code>magic with the format number "VIGILTI1" 8 | (UTC ticks 8 | revision 8)* | sum 4</code></remarks>
internal sealed class RevisionTimesFile(IDisk disk, AtomicFileWriter atomicWriter)
{
    private const int RecordBytes = 16;
    private const int SumBytes = 4;
    private const int MaxBytes = 1 << 20;

    private static ReadOnlySpan<byte> Magic => "VIGILTI1"u8;

    /// <summary>Reads the records; none if the file is missing, is damaged or has another format.</summary>
    public async ValueTask<List<RevisionTime>> ReadAsync()
    {
        if (!(await disk.ListAsync()).Contains(FileNames.RevisionTimes))
        {
            return [];
        }

        using var file = await disk.OpenAsync(FileNames.RevisionTimes, create: false);
        var bytes = new byte[Math.Min(file.Length, MaxBytes)];
        await file.ReadAsync(0, bytes);
        return Parse(bytes);
    }

    /// <summary>Replaces the records atomically. Returns false if the disk is full.</summary>
    public async ValueTask<bool> TryWriteAsync(IReadOnlyList<RevisionTime> times)
    {
        var bytes = new byte[Magic.Length + (times.Count * RecordBytes) + SumBytes];
        Magic.CopyTo(bytes);
        var at = Magic.Length;
        foreach (var time in times)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(at), time.UtcTicks);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(at + 8), time.Revision);
            at += RecordBytes;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(at), Checksum.Of(bytes.AsSpan(0, at)));
        try
        {
            await atomicWriter.WriteAsync(FileNames.RevisionTimes, bytes);
            return true;
        }
        catch (IOException e) when (DiskSpace.IsFull(e))
        {
            return false;
        }
    }

    private static List<RevisionTime> Parse(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.StartsWith(Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[^SumBytes..]) != Checksum.Of(bytes[..^SumBytes]))
        {
            return [];
        }

        List<RevisionTime> times = [];
        for (var rest = bytes[Magic.Length..]; rest.Length >= RecordBytes; rest = rest[RecordBytes..])
        {
            times.Add(new RevisionTime(
                BinaryPrimitives.ReadInt64LittleEndian(rest), BinaryPrimitives.ReadInt64LittleEndian(rest[8..])));
        }

        return times;
    }
}
