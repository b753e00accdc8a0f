using System.Buffers.Binary;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>Damaged files are either refused or recovered completely, never silently misread.</summary>
public sealed class DamageTests
{
    /// <summary>
    /// Tries every byte of every file. Only in the last batch can damage look like a write that a crash left
    /// unfinished.
    /// </summary>
    [Fact]
    public void A_flipped_bit_is_refused_or_harmless()
    {
        var image = OnDisk.Lived();
        var last = image.Names.Last(name => FileNames.ReadSegment(name) is not null);
        var (refused, same, tail) = (0, 0, 0);
        foreach (var name in image.Names)
        {
            var bytes = image.Read(name);
            var isProtected = name == last ? DiskDamage.SyncedTo(bytes) : bytes.Length;
            for (var i = 0; i < bytes.Length; i++)
            {
                var copy = image.Copy();
                copy.Flip(name, (8L * i) + (i % 8));
                if (OnDisk.Try(
                    copy,
                    async disk => (await LogOpener.OpenAsync(disk, OnDisk.Identity, OnDisk.Small)).Store.Dispose())
                    is { } failure)
                {
                    Assert.IsType<StorageException>(failure);
                    Assert.True(i < isProtected, $"byte {i} of {name}: {failure.Message}");
                    refused++;
                    continue;
                }

                var found = OnDisk.Open(copy);
                var isCut = i >= isProtected && found.Entries[^1].Index == 19;
                OnDisk.CheckLived(found, isCut ? 19 : 20);
                (same, tail) = isCut ? (same, tail + 1) : (same + 1, tail);
            }
        }

        Assert.True(refused > 1500 && tail > 50 && same > 500, $"{refused} refused, {same} the same, {tail} cut");
    }

    /// <summary>Writes every sector of every file over every other one that is known to have been synced.</summary>
    [Fact]
    public void A_misdirected_write_is_refused_or_harmless()
    {
        const int Bytes = SegmentHeader.SectorBytes;
        var image = OnDisk.Lived();
        var last = image.Names.Last(name => FileNames.ReadSegment(name) is not null);
        var sectors = image.Names.SelectMany(name => image.Read(name).Chunk(Bytes)).ToList();
        var refused = 0;
        foreach (var name in image.Names)
        {
            var length = image.Read(name).Length;
            var end = name == last ? DiskDamage.SyncedTo(image.Read(name)) - Bytes + 1 : length;
            for (var at = 0; at < end; at += Bytes)
            {
                foreach (var sector in sectors)
                {
                    var (copy, bytes) = (image.Copy(), image.Read(name).ToArray());
                    Array.Copy(sector, 0, bytes, at, Math.Min(sector.Length, length - at));
                    copy.Put(name, bytes);
                    if (OnDisk.Try(copy, OpenAsync) is { } failure)
                    {
                        Assert.IsType<StorageException>(failure);
                        refused++;
                    }
                    else
                    {
                        OnDisk.CheckLived(OnDisk.Open(copy), 20);
                    }
                }
            }
        }

        Assert.InRange(refused, 20, int.MaxValue);

        static async Task OpenAsync(Seams.IDisk disk) =>
            (await LogOpener.OpenAsync(disk, OnDisk.Identity, OnDisk.Small)).Store.Dispose();
    }

    [Fact]
    public void The_error_names_the_file_the_offset_and_the_remedy()
    {
        var image = OnDisk.Lived();
        var segment = image.Names.First(name => FileNames.ReadSegment(name) is not null);
        image.Flip(segment, 8 * 600);
        var refused = OnDisk.Refused(image);
        Assert.Contains($"{segment} can't be used, at byte 512", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Keep this directory. Remove this member", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_segment_is_refused()
    {
        var segments = OnDisk.Lived().Names.Where(name => FileNames.ReadSegment(name) is not null).ToArray();
        Assert.True(segments.Length > 3, "There are several.");
        foreach (var segment in segments[1..^1])
        {
            var image = OnDisk.Lived();
            image.Remove(segment);
            Assert.Contains($"{segment} is missing", OnDisk.Refused(image).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_log_that_starts_after_the_snapshot_is_refused()
    {
        var image = OnDisk.Lived();
        foreach (var segment in image.Names.Where(name => FileNames.ReadSegment(name) is not null).SkipLast(1))
        {
            image.Remove(segment);
        }

        Assert.Contains("no snapshot", OnDisk.Refused(image).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_segment_under_another_name_is_refused()
    {
        var image = OnDisk.Lived();
        var segments = image.Names.Where(name => FileNames.ReadSegment(name) is not null).ToArray();
        image.Put(segments[1], image.Read(segments[0]));
        Assert.Contains("under another name", OnDisk.Refused(image).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_segment_of_another_cluster_is_refused()
    {
        var image = OnDisk.Lived();
        var segment = image.Names.Last(name => FileNames.ReadSegment(name) is not null);
        var header = SegmentHeader.Read(image.Read(segment), out _) ?? throw new InvalidOperationException();
        image.Put(segment, (header with { Identity = new StorageIdentity(0xC2, 0xA1) }).Write());
        Assert.Contains("cluster c2", OnDisk.Refused(image).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("meta", 1)]
    [InlineData(".wal", 3)]
    public void A_newer_file_format_is_refused_as_newer(string end, byte newest)
    {
        var image = OnDisk.Lived();
        var name = image.Names.Last(name => name.EndsWith(end, StringComparison.Ordinal));
        var bytes = image.Read(name);
        bytes[8] = (byte)(newest + 1);
        if (name == FileNames.Identity)
        {
            // With the old checksum, the file would be damaged.
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(28), Checksum.Of(bytes.AsSpan(0, 28)));
        }

        image.Put(name, bytes);
        Assert.Contains(
            $"has format {newest + 1}, and this build reads up to {newest}: use a newer build",
            OnDisk.Refused(image).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_snapshot_states_its_format_so_that_an_older_build_refuses_it()
    {
        var image = OnDisk.Lived();
        var snapshot = image.Read(image.Names.Single(name => FileNames.ReadSnapshot(name) is not null));
        Assert.Equal(3u, BinaryPrimitives.ReadUInt32LittleEndian(snapshot.AsSpan(8)));
    }

    [Fact]
    public void A_damaged_snapshot_is_refused_if_the_log_can_not_replace_it()
    {
        var image = OnDisk.Lived();
        var snapshot = image.Names.Single(name => FileNames.ReadSnapshot(name) is not null);
        image.Flip(snapshot, 8 * 100);
        Assert.Contains(snapshot, OnDisk.Refused(image).Message, StringComparison.Ordinal);
        image.Remove(snapshot);
        Assert.Contains("no snapshot", OnDisk.Refused(image).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_snapshot_is_skipped_if_the_log_can_replace_it()
    {
        var image = new DiskImage("disk");
        OnDisk.Run(image, async disk =>
        {
            using var store =
                await LogOpener.CreateAsync(disk, OnDisk.Identity, new(3, 2, 0), OnDisk.Snapshot(3), OnDisk.Small);
            for (var index = 4; index <= 9; index++)
            {
                await store.AppendAsync(null, [OnDisk.Entry(index)], sync: true);
            }

            await store.SaveSnapshotAsync(OnDisk.Snapshot(8));
        });
        Assert.Equal(8, OnDisk.Open(image).Snapshot?.Index);
        image.Flip(FileNames.Snapshot(8, 1), 8 * 100);
        var found = OnDisk.Open(image);
        Assert.Equal((3, 4, 9), (found.Snapshot?.Index, found.Entries[0].Index, found.Entries[^1].Index));
        Assert.Contains("checksum", Assert.Single(found.DamagedSnapshots), StringComparison.Ordinal);
    }
}
