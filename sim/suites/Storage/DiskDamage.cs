using System.Buffers.Binary;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>
/// Damages a disk while no process is running, in ways that the store must detect: a bit is flipped, a file is
/// truncated, lost or replaced by another one, or belongs to another member.
/// </summary>
/// <remarks>
/// Undetectable damage is excluded: the last batch, which would look like an incomplete write, and the loss of the
/// last segment, without which the log simply ends earlier.
/// </remarks>
internal sealed class DiskDamage(DiskImage image, Func<string, int, int> below)
{
    private const string SnapshotEnd = ".snap";

    /// <summary>The damaged file with its original contents.</summary>
    private (string File, byte[] Bytes)? _damagedFile;
    private SortedDictionary<string, byte[]> _before = new(StringComparer.Ordinal);

    /// <summary>Whether there is damage that the next start must detect.</summary>
    public bool IsDamaged => _damagedFile is not null;

    /// <summary>Whether there has ever been any damage.</summary>
    public bool WasDamaged { get; private set; }

    /// <summary>Whether a file is missing that the next start needs.</summary>
    public bool HasLost => _damagedFile is { File: var file } && !image.Names.Contains(file);

    /// <summary>What a start must not accept, in a few words; null when it may be able to recover.</summary>
    public string? Forbidden { get; private set; }

    /// <summary>The file that an error must name; null when it may name another one.</summary>
    public string? Named { get; private set; }

    /// <summary>Accepts the current contents, because a start was able to recover from them.</summary>
    public void Rest() => (_damagedFile, Forbidden, Named) = (null, null, null);

    /// <summary>Damages a file.</summary>
    public void Strike()
    {
        // Persist the directory first: if the name of a segment were lost, the previous one would become the last.
        image.SyncNames();
        var names = image.Names.Where(FileNames.IsOurs).ToList();
        if (names.Count == 0)
        {
            return;
        }

        var name = names[below("file", names.Count)];
        var bytes = image.Read(name);
        var isLast = name == names.LastOrDefault(n => FileNames.ReadSegment(n) is not null);
        var isDone = below("damage", 8) switch
        {
            < 4 => Flip(name, bytes, isLast ? SyncedTo(bytes) : bytes.Length),
            4 => Cut(name, bytes, isLast),
            5 => !isLast && Lose(name),
            6 => Replace(name, names),
            _ => ReplaceByForeign(name, bytes, isLast),
        };
        if (isDone)
        {
            _damagedFile = (name, bytes);
            WasDamaged = true;
        }
    }

    /// <summary>Restores the original contents.</summary>
    public void Heal()
    {
        if (_damagedFile is var (file, bytes))
        {
            image.Put(file, bytes);
        }

        Rest();
    }

    /// <summary>Remembers the contents of the disk at the start of a process.</summary>
    public void Observe() => _before = IsDamaged ? Read() : [];

    /// <summary>Whether the disk is unchanged since then.</summary>
    public bool IsUnchanged() => Read() is var now
        && now.Count == _before.Count
        && now.All(pair => _before.TryGetValue(pair.Key, out var bytes) && pair.Value.AsSpan().SequenceEqual(bytes));

    /// <summary>The offset up to which the last segment records that it was durable.</summary>
    public static int SyncedTo(ReadOnlySpan<byte> segment)
    {
        if (SegmentHeader.Read(segment, out _) is not { } header)
        {
            return 0;
        }

        var synced = (long)SegmentHeader.SectorBytes;
        for (var at = SegmentHeader.SectorBytes; at < segment.Length; at += SegmentHeader.SectorBytes)
        {
            if (BatchHeader.Read(segment[at..], at, header.Sum, out _) is { } batch)
            {
                synced = Math.Max(synced, batch.SyncedTo);
            }
        }

        return (int)synced;
    }

    private SortedDictionary<string, byte[]> Read()
    {
        var files = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var name in image.Names)
        {
            files.Add(name, image.Read(name));
        }

        return files;
    }

    private bool Flip(string name, byte[] bytes, int length)
    {
        if (length == 0)
        {
            return false;
        }

        var (damaged, bit) = (bytes.ToArray(), below("bit", 8 * length));
        damaged[bit / 8] ^= (byte)(1 << (bit % 8));
        image.Put(name, damaged);
        Named = name;
        return true;
    }

    private bool Cut(string name, byte[] bytes, bool isLast)
    {
        if (bytes.Length == 0)
        {
            return false;
        }

        // The last segment is only truncated within its first sector, which records the allocated length.
        var length = below("length", isLast ? Math.Min(SegmentHeader.SectorBytes, bytes.Length) : bytes.Length);
        image.Put(name, bytes.AsSpan(0, length));
        return true;
    }

    private bool Lose(string name)
    {
        image.Remove(name);
        return true;
    }

    /// <summary>Replaces the file by a copy of another one of the same kind.</summary>
    private bool Replace(string name, IReadOnlyList<string> names)
    {
        var others = names
            .Where(other => other != name && Path.GetExtension(other) == Path.GetExtension(name)).ToList();
        if (others.Count == 0)
        {
            return false;
        }

        image.Put(name, image.Read(others[below("other", others.Count)]));
        return true;
    }

    /// <summary>Replaces the file by a valid one that belongs to another member or a newer build.</summary>
    private bool ReplaceByForeign(string name, byte[] bytes, bool isLast)
    {
        var others = bytes.ToArray();
        if (name == FileNames.Identity)
        {
            // The field is the cluster ID, the member ID, or the number of the format.
            var field = below("whose", 3);
            BinaryPrimitives.WriteUInt32LittleEndian(others.AsSpan(field == 2 ? 8 : 12 + (8 * field)), 0xFE);
            BinaryPrimitives.WriteUInt32LittleEndian(others.AsSpan(28), Checksum.Of(others.AsSpan(0, 28)));
            Forbidden = field == 2 ? "a newer format" : "another member's directory";
        }
        else if (SegmentHeader.Read(bytes, out _) is { } header)
        {
            var own = StorageModel.Identity;
            (header with
            {
                Identity = below("whose", 2) == 0 ? own with { MemberId = 0xFE } : own with { ClusterId = 0xFE },
            }).Write().CopyTo(others, 0);
            Forbidden = isLast ? "another member's log" : null;
        }
        else if (name.EndsWith(SnapshotEnd, StringComparison.Ordinal) && bytes.Length >= 48)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(others.AsSpan(36), 0xFE);
            BinaryPrimitives.WriteUInt32LittleEndian(others.AsSpan(^4), Checksum.Of(others.AsSpan(..^4)));
        }
        else
        {
            return false;
        }

        image.Put(name, others);
        return true;
    }
}
