using System.Runtime.ExceptionServices;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>Runs code on a simulated disk, in a simulated process that does nothing else.</summary>
internal static class OnDisk
{
    public static readonly StorageIdentity Identity = new(0xC1, 0xA1);
    public static readonly StorageOptions Small = new() { SegmentBytes = 2048 };

    /// <summary>Runs the code until it ends or the process is killed after <paramref name="maxSteps"/> steps.</summary>
    /// <returns>The exception that it threw; null if none.</returns>
    public static Exception? Try(DiskImage image, Func<IDisk, Task> body, int maxSteps = int.MaxValue)
    {
        var scheduler = new Scheduler(new ChoiceStream(new ReplayChooser([], isStrict: false)));
        var process = scheduler.NewProcess("member");
        process.Disk = image;
        Exception? failure = null;
        process.OnFailure = (_, thrown) => failure = thrown;
        scheduler.Run(process.Spawn("main", () => body(new SimDisk(process, image))), maxSteps);
        process.Kill();
        return failure;
    }

    public static void Run(DiskImage image, Func<IDisk, Task> body)
    {
        if (Try(image, body) is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    /// <summary>Opens the store and closes it.</summary>
    public static Recovered Open(DiskImage image, StorageIdentity? identity = null)
    {
        Recovered? found = null;
        Run(image, async disk =>
        {
            (var store, found) = await LogOpener.OpenAsync(disk, identity ?? Identity, Small);
            store.Dispose();
        });
        return found ?? throw new InvalidOperationException("It has not come to its end.");
    }

    public static StorageException Refused(DiskImage image, StorageIdentity? identity = null)
    {
        var before = image.Names.Select(name => (name, Convert.ToHexString(image.Read(name)))).ToList();
        var refused = Assert.Throws<StorageException>(() => Open(image, identity));
        Assert.Equal(before, image.Names.Select(name => (name, Convert.ToHexString(image.Read(name)))));
        Assert.Contains(image.Name, refused.Message, StringComparison.Ordinal);
        Assert.Contains("Nothing was changed", refused.Message, StringComparison.Ordinal);
        return refused;
    }

    public static Entry Entry(long index, int bytes = 40, long term = 1) =>
        new(term, index, EntryKind.Normal, Enumerable.Range(0, bytes)
            .Select(i => unchecked((byte)(index + i))).ToArray());

    public static Snapshot Snapshot(long index, int bytes = 700, long term = 1) =>
        new(index, term, new ConfState([1, 2], [3]), Entry(index, bytes).Data);

    /// <summary>
    /// A disk with several segments: a snapshot at index 12, entries up to 20, and the hard state (3, 2, 19).
    /// </summary>
    public static DiskImage Lived()
    {
        var image = new DiskImage("disk");
        Run(image, LiveAsync);
        return image;
    }

    public static Task LiveAsync(IDisk disk) => LiveAsync(disk, _ => { });

    /// <summary>Writes the contents of <see cref="Lived"/>, and calls back for each entry that is durable.</summary>
    public static async Task LiveAsync(IDisk disk, Action<long> acknowledge)
    {
        using var store = await LogOpener.CreateAsync(disk, Identity, new HardState(1, 0, 0), null, Small);
        for (var index = 1; index <= 20; index++)
        {
            await store.AppendAsync(
                new HardState(3, 2, index - 1), [Entry(index, index % 5 == 0 ? 900 : 40)], sync: true);
            acknowledge(index);
            if (index is 6 or 12)
            {
                await store.SaveSnapshotAsync(Snapshot(index));
                await store.CompactAsync(index - 2);
            }
        }
    }

    /// <summary>
    /// Checks that everything <see cref="Lived"/> wrote was recovered, except perhaps the last entries.
    /// </summary>
    public static void CheckLived(Recovered found, int last = 20)
    {
        Assert.Equal(new HardState(3, 2, last - 1), found.HardState);
        Assert.Equal(last, found.Entries[^1].Index);
        Assert.True(found.Entries[0].Index <= (found.Snapshot?.Index ?? 0) + 1);
        Assert.All(found.Entries.Zip(Enumerable.Range((int)found.Entries[0].Index, 100)), pair =>
        {
            var wanted = Entry(pair.Second, pair.Second % 5 == 0 ? 900 : 40);
            Assert.Equal(
                (wanted.Term, wanted.Index, wanted.Kind), (pair.First.Term, pair.First.Index, pair.First.Kind));
            Assert.True(wanted.Data.Span.SequenceEqual(pair.First.Data.Span));
        });
        if (found.Snapshot is { } snapshot)
        {
            Assert.Equal(Snapshot(snapshot.Index).Conf, snapshot.Conf);
            Assert.True(Snapshot(snapshot.Index).Data.Span.SequenceEqual(snapshot.Data.Span));
        }
    }
}
