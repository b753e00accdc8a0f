using System.Buffers.Binary;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>
/// Reports the complete content of a member's directory, including corruption. Read-only and without a lock, so the
/// last writes of a running member may seem unfinished.
/// </summary>
internal static class LogDump
{
    /// <summary>Reads a directory: its identity, snapshots and files of values, and then the log in order.</summary>
    /// <param name="disk">The directory.</param>
    /// <param name="report">Called for each item, in the order of the files.</param>
    /// <exception cref="IOException">The disk can't be read. Corruption is reported, not thrown.</exception>
    public static async ValueTask ReadAsync(IDisk disk, Action<LogFrame> report)
    {
        var names = await disk.ListAsync();
        if (names.Contains(FileNames.Identity))
        {
            await ReadIdentityAsync(disk, report);
        }

        foreach (var (index, term) in names.Select(FileNames.ReadSnapshot).OfType<(long Index, long Term)>())
        {
            await ReadSnapshotAsync(disk, index, term, report);
        }

        foreach (var name in names.Where(static name => FileNames.ReadValues(name) is not null))
        {
            try
            {
                await ReadValuesAsync(disk, name, report);
            }
            catch (FileNotFoundException)
            {
                // A running member has deleted it since it was listed.
            }
        }

        var sequences = names.Select(FileNames.ReadSegment).OfType<long>().Order().ToArray();
        for (var i = 0; i < sequences.Length; i++)
        {
            if (i > 0 && sequences[i] != sequences[i - 1] + 1)
            {
                var missing = FileNames.Segment(sequences[i - 1] + 1);
                report(new LogFrame(missing, 0, LogFrameKind.Damage) { Text = "it is missing" });
            }

            await ReadSegmentAsync(disk, sequences[i], isLast: i == sequences.Length - 1, report);
        }
    }

    private static async ValueTask ReadIdentityAsync(IDisk disk, Action<LogFrame> report)
    {
        try
        {
            var identity = await IdentityFile.ReadAsync(disk);
            report(new LogFrame(FileNames.Identity, 0, LogFrameKind.Identity) { Text = Describe(identity) });
        }
        catch (StorageException e)
        {
            report(new LogFrame(FileNames.Identity, 0, LogFrameKind.Damage) { Text = e.Message });
        }
    }

    private static async ValueTask ReadSnapshotAsync(IDisk disk, long index, long term, Action<LogFrame> report)
    {
        using var file = await SnapshotFileReader.OpenAsync(disk, cluster: null, index, term, StorageScale.Default);
        while (await file.NextAsync() is not null)
        {
            // Only the checksum is of interest.
        }

        report(new LogFrame(
            FileNames.Snapshot(index, term), 0, file.Trouble is null ? LogFrameKind.Snapshot : LogFrameKind.Damage)
        {
            Index = index,
            Term = term,
            Bytes = file.Trouble is null ? file.Length : 0,
            Text = file.Trouble ?? file.Snapshot.Conf.ToString(),
        });
    }

    private static async ValueTask ReadValuesAsync(IDisk disk, string name, Action<LogFrame> report)
    {
        var scale = StorageScale.Default;
        using var file = new FileWindow(await disk.OpenAsync(name, create: false), scale);
        var (sum, end) = (uint.MaxValue, file.Length - ValueFile.SumBytes);
        for (var at = 0L; at < end; at += scale.WindowBytes)
        {
            sum = Checksum.Add(sum, (await file.ReadAsync(at, (int)Math.Min(end - at, scale.WindowBytes))).Span);
        }

        var isRight = end > 0
            && BinaryPrimitives.ReadUInt32LittleEndian((await file.ReadAsync(end, ValueFile.SumBytes)).Span) == ~sum;
        report(new LogFrame(name, 0, isRight ? LogFrameKind.Values : LogFrameKind.Damage)
        {
            Bytes = file.Length,
            Text = isRight ? "" : "its checksum is wrong",
        });
    }

    private static async ValueTask ReadSegmentAsync(IDisk disk, long sequence, bool isLast, Action<LogFrame> report)
    {
        SegmentReader reader;
        try
        {
            reader = await SegmentReader.OpenAsync(disk, sequence, new StorageOptions());
        }
        catch (StorageException e)
        {
            report(new LogFrame(FileNames.Segment(sequence), 0, LogFrameKind.Damage) { Text = e.Message });
            return;
        }

        using (reader)
        {
            var header = reader.Header;
            report(new LogFrame(reader.Name, 0, LogFrameKind.Segment)
            {
                Index = header.FirstIndex,
                Term = header.PreviousTerm,
                Bytes = reader.Length,
                HardState = header.HardState,
                Text = $"{Describe(header.Identity)}{(header.Restarts ? ", the log begins here" : "")}",
            });
            do
            {
                while (await reader.NextAsync() is { } batch)
                {
                    ReportFrames(reader.Name, batch, report);
                }
            }
            while (await PassTroubleAsync(reader, isLast, report));
        }
    }

    private static void ReportFrames(string file, Batch batch, Action<LogFrame> report)
    {
        foreach (var frame in batch.Frames)
        {
            var kind = frame.Entry is null ? LogFrameKind.HardState : LogFrameKind.Entry;
            report(new LogFrame(file, batch.Header.Offset + BatchHeader.Bytes + frame.At, kind)
            {
                Index = frame.Entry?.Index ?? 0,
                Term = frame.Entry?.Term ?? frame.HardState?.Term ?? 0,
                Bytes = frame.Entry?.Data.Length ?? 0,
                HardState = frame.HardState,
                Batch = batch.Header.Number,
                Text = frame.Entry is { Kind: not Raft.EntryKind.Normal } entry ? entry.Kind.ToString() : "",
            });
        }
    }

    /// <summary>Reports the unreadable part of a segment; returns whether there are more batches after it.</summary>
    private static async ValueTask<bool> PassTroubleAsync(SegmentReader reader, bool isLast, Action<LogFrame> report)
    {
        if (reader.Trouble is not { } trouble)
        {
            return false;
        }

        var isUnfinished = isLast && await reader.FindLaterAsync(syncedBeyond: reader.Offset) is null;
        var later = await reader.FindLaterAsync(syncedBeyond: 0);
        report(new LogFrame(reader.Name, reader.Offset, isUnfinished ? LogFrameKind.Unfinished : LogFrameKind.Damage)
        {
            Bytes = (later?.Offset ?? reader.Length) - reader.Offset,
            Text = trouble,
        });
        if (later is { } next)
        {
            reader.GoOn(next);
        }

        return later is not null;
    }

    private static string Describe(StorageIdentity identity) =>
        $"member {identity.MemberId:x}, cluster {identity.ClusterId:x}";
}
