using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>No snapshot is ever in memory as a whole, however long it is.</summary>
public sealed class SnapshotPartsTests
{
    private const int Length = 20_000;

    private static readonly StorageOptions Small = OnDisk.Small with { Scale = StorageScale.Small };

    [Fact]
    public void A_start_reads_a_snapshot_in_parts()
    {
        var image = Image();
        var reader = new Parts();
        OnDisk.Run(image, async disk =>
        {
            var options = Small with { StateReader = length => reader.Begin(length) };
            var (store, recovered) = await LogOpener.OpenAsync(disk, OnDisk.Identity, options);
            store.Dispose();
            Assert.Same(reader, recovered.Snapshot?.State);
            Assert.True(recovered.Snapshot?.Data.IsEmpty);
        });
        CheckWhole(reader);
    }

    /// <summary>The damage is in the last part, so all others were read before.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(long.MaxValue)]
    public void A_damaged_snapshot_is_not_used(long coveredBytesMax)
    {
        var image = Image();
        OnDisk.Run(image, async disk =>
        {
            var name = FileNames.Snapshot(20, 1);
            using (var file = await disk.OpenAsync(name, create: false))
            {
                await file.WriteAsync(file.Length - 10, new byte[] { 0xEE });
                await file.SyncAsync();
            }

            var reader = new Parts();
            var options = Small with
            {
                StateReader = length => reader = new Parts().Begin(length),
                CoveredBytesMax = coveredBytesMax,
            };
            var (store, recovered) = await LogOpener.OpenAsync(disk, OnDisk.Identity, options);
            Assert.Equal(12, recovered.Snapshot?.Index);
            Assert.Same(reader, recovered.Snapshot?.State);
            Assert.Contains("checksum", Assert.Single(recovered.DamagedSnapshots), StringComparison.Ordinal);
            store.Dispose();
        });
    }

    [Fact]
    public void A_start_loads_only_the_newest_entries_before_a_snapshot() => OnDisk.Run(Image(), async disk =>
    {
        var all = await LoadAsync(long.MaxValue);
        var limit = all.Sum(static entry => entry.Size);

        var some = await LoadAsync(limit);

        Assert.InRange(some.Sum(static entry => entry.Size), 1, limit - 1);
        Assert.Equal(all.TakeLast(some.Count).Select(static one => $"{one}"), some.Select(static one => $"{one}"));
        Assert.Empty(await LoadAsync(0));

        async Task<IReadOnlyList<Entry>> LoadAsync(long bytes) =>
            (await new LogRecovery(disk, OnDisk.Identity, Small with { CoveredBytesMax = bytes }).ReadAsync()).Entries;
    });

    /// <summary>A log with entries up to 20, a short snapshot at 12 and a long one at 20.</summary>
    private static DiskImage Image()
    {
        var image = OnDisk.Lived();
        OnDisk.Run(image, async disk =>
        {
            var (store, _) = await LogOpener.OpenAsync(disk, OnDisk.Identity, Small);
            await store.SaveSnapshotAsync(OnDisk.Snapshot(20, Length));
            store.Dispose();
        });
        return image;
    }

    private static void CheckWhole(Parts reader)
    {
        Assert.Equal(Length, reader.Length);
        Assert.Equal(OnDisk.Snapshot(20, Length).Data.ToArray(), reader.Write().SelectMany(part => part.ToArray()));
        Assert.InRange(reader.Write().Max(part => part.Length), 1, StorageScale.Small.WindowBytes);
    }

    private sealed class Parts : ISnapshotStateReader, ISnapshotState
    {
        private readonly List<byte[]> _parts = [];

        public long Length { get; private set; }

        public Parts Begin(long length)
        {
            Length = length;
            return this;
        }

        public void Add(ReadOnlySpan<byte> part) => _parts.Add(part.ToArray());

        public ISnapshotState End() => this;

        public IEnumerable<ReadOnlyMemory<byte>> Write() => _parts.Select(part => (ReadOnlyMemory<byte>)part);
    }
}
