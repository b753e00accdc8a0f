using System.Buffers.Binary;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>
/// Reads a snapshot's file in parts. Whether the data are damaged is only known after the last part; see
/// <see cref="Trouble"/>.
/// </summary>
internal sealed class SnapshotFileReader : IDisposable
{
    private readonly FileWindow _file;
    private readonly StorageScale _scale;
    private long _at;
    private uint _sum = uint.MaxValue;

    private SnapshotFileReader(FileWindow file, Snapshot snapshot, StorageScale scale) =>
        (_file, Snapshot, _scale) = (file, snapshot, scale);

    /// <summary>The snapshot without its data. It has no members if its header is damaged.</summary>
    public Snapshot Snapshot { get; private set; }

    /// <summary>The length of the data in bytes.</summary>
    public long Length { get; private set; }

    /// <summary>Why the snapshot can't be used; null if nothing is known to be wrong with it.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Opens a snapshot, which must belong to <paramref name="cluster"/> unless that is null.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="cluster">The expected cluster.</param>
    /// <param name="index">The snapshot's index.</param>
    /// <param name="term">The snapshot's term.</param>
    /// <param name="scale">The sizes to read in.</param>
    /// <exception cref="FileNotFoundException">The snapshot does not exist.</exception>
    public static async ValueTask<SnapshotFileReader> OpenAsync(
        IDisk disk, ulong? cluster, long index, long term, StorageScale scale)
    {
        var file = new FileWindow(await disk.OpenAsync(FileNames.Snapshot(index, term), create: false), scale);
        try
        {
            var reader = new SnapshotFileReader(file, new Snapshot(index, term, ConfState.Empty, default), scale);
            reader.Trouble = await reader.BeginAsync(cluster);
            return reader;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Reads the next part of the data, which is valid until the next call.</summary>
    /// <returns>Null at the end, or if there is <see cref="Trouble"/>.</returns>
    /// <exception cref="IOException">The disk can't be read.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> NextAsync()
    {
        var left = _file.Length - SnapshotFile.SumBytes - _at;
        if (Trouble is null && left == 0)
        {
            var sum = await _file.ReadAsync(_at, SnapshotFile.SumBytes);
            Trouble = sum.Length == SnapshotFile.SumBytes
                && BinaryPrimitives.ReadUInt32LittleEndian(sum.Span) == ~_sum ? null : "its checksum is wrong";
        }

        if (Trouble is not null || left == 0)
        {
            return null;
        }

        var part = await _file.ReadAsync(_at, (int)Math.Min(left, _scale.WindowBytes));
        if (part.IsEmpty)
        {
            Trouble = "unexpected end of file";
            return null;
        }

        _at += part.Length;
        _sum = Checksum.Add(_sum, part.Span);
        return part;
    }

    /// <summary>Reads all data into one array; null if there is <see cref="Trouble"/>.</summary>
    public async ValueTask<byte[]?> ReadAllAsync()
    {
        var data = new byte[Length];
        for (var at = 0; await NextAsync() is { } part; at += part.Length)
        {
            part.CopyTo(data.AsMemory(at));
        }

        return Trouble is null ? data : null;
    }

    public void Dispose() => _file.Dispose();

    private async ValueTask<string?> BeginAsync(ulong? cluster)
    {
        if (_file.Length < SnapshotFile.HeaderBytes + SnapshotFile.SumBytes)
        {
            return $"it has {_file.Length} bytes";
        }

        var head = await _file.ReadAsync(0, SnapshotFile.HeaderBytes);
        if (SnapshotFile.FindTrouble(head.Span) is { } trouble)
        {
            return trouble;
        }

        var (voters, learners, length) = SnapshotFile.ReadLengths(head.Span);
        var ids = 8L * (voters + (long)learners);
        if (voters is < 0 or > SnapshotFile.MaxMembers || learners is < 0 or > SnapshotFile.MaxMembers || length < 0
            || SnapshotFile.HeaderBytes + ids + length + SnapshotFile.SumBytes != _file.Length)
        {
            return "its length fields are inconsistent";
        }

        if (!SnapshotFile.IsOf(head.Span, cluster, Snapshot.Index, Snapshot.Term))
        {
            return "its content does not match its file name";
        }

        head = await _file.ReadAsync(0, (int)(SnapshotFile.HeaderBytes + ids));
        (_at, Length, _sum) = (head.Length, length, Checksum.Add(_sum, head.Span));
        Snapshot = Snapshot with { Conf = SnapshotFile.ReadConf(head.Span, voters, learners) };
        return null;
    }
}
