using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Sim.Engine;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>A copy that is interrupted at any disk call is complete, or is refused and can be repeated.</summary>
[Trait("Category", "Slow")]
public sealed class UnfinishedCopyTests
{
    private static readonly string[] Keys = ["a", "b", "c"];

    [Theory]
    [InlineData("restore", 1)]
    [InlineData("restore", 2)]
    [InlineData("migrate", 3)]
    [InlineData("backup", 4)]
    [InlineData("backup", 5)]
    public async Task An_interrupted_copy_is_complete_or_is_refused(string operation, ulong seed)
    {
        await using var source = VigilStore.CreateInMemory();
        await Task.WhenAll(Keys.Select(key => source.PutAsync(key, "1")));
        var copy = CopyOf(((LocalBackend)source.Backend).Engine, operation);
        var choices = new ChoiceStream(new RandomWalk(seed));
        var whole = new DiskImage("copy");
        OnDisk.Run(whole, copy);
        for (var call = 0; call < whole.Calls; call++)
        {
            var failed = new DiskImage("copy") { Faults = new() { FailCall = call } };
            Assert.IsType<IOException>(OnDisk.Try(failed, copy));
            failed.Faults = DiskFaults.None;
            Check(failed, copy);
        }

        for (var (steps, isDone) = (1, false); !isDone; steps++)
        {
            var image = new DiskImage("copy");
            Assert.Null(OnDisk.Try(image, CopyAsync, steps));
            Check(image.Copy(), copy);
            image.Crash(choices);
            Assert.True(!isDone || image.Names.Contains(FileNames.Identity), "A finished copy is not durable.");
            Check(image.Copy(), copy);

            // The next attempt is interrupted too, possibly while it deletes the files of the first one.
            var wasBegun = image.Names.Count > 0;
            OnDisk.Try(image, copy, 1 + choices.Next(ChoiceKind.Workload, "steps", 20));
            image.Crash(choices);
            Assert.True(!wasBegun || image.Names.Count > 0, "An unfinished copy has become an empty directory.");
            Check(image, copy);

            async Task CopyAsync(IDisk disk)
            {
                await copy(disk);
                isDone = true;
            }
        }
    }

    [Theory]
    [InlineData("restore")]
    [InlineData("backup")]
    public async Task A_copy_that_fills_its_disk_frees_the_space(string operation)
    {
        await using var source = VigilStore.CreateInMemory();
        await Task.WhenAll(Keys.Select(key => source.PutAsync(key, new byte[10_000])));
        var copy = CopyOf(((LocalBackend)source.Backend).Engine, operation);
        var whole = new DiskImage("copy");
        OnDisk.Run(whole, copy);
        var full = new DiskImage("copy") { Faults = new() { CapacityBytes = whole.UsedBytes - 1 } };

        Assert.IsAssignableFrom<IOException>(OnDisk.Try(full, copy));

        Assert.Equal([FileNames.UnfinishedCopy], full.Names);
        Assert.InRange(full.UsedBytes, 0, 512);
    }

    /// <summary>Older builds leave such files after an interrupted restore.</summary>
    [Theory]
    [InlineData("0000000000000001.val")]
    [InlineData("0000000000000001.val.1.tmp")]
    public void Values_without_an_identity_are_refused(string name)
    {
        var image = new DiskImage("copy");
        image.Put(name, [1]);
        Assert.Contains("restore or backup that has not", OnDisk.Refused(image).Message, StringComparison.Ordinal);
    }

    private static Func<IDisk, Task> CopyOf(StoreEngine source, string operation)
    {
        var (length, parts) = BackupFormat.Write(source.Store.ReadSnapshot().Value, new AuthSnapshot());
        byte[] file = [.. parts.SelectMany(static part => part.ToArray())];
        var backup = Backup.Read((at, bytes) => [file.AsMemory((int)at, (int)bytes)], length, length);
        var cluster = InitialCluster.Parse("a=http://127.0.0.1:2380", "token");
        return operation == "backup"
            ? disk => source.BackupAsync(disk, default)
            : disk => backup.RestoreAsync(disk, cluster, cluster.Members[0], bump: 0, operation == "restore");
    }

    private static void Check(DiskImage image, Func<IDisk, Task> copy)
    {
        if (!image.Names.Contains(FileNames.Identity))
        {
            // A directory without files is as the operation has found it.
            if (image.Names.Count > 0)
            {
                var refusal = OnDisk.Try(image, static disk => StandaloneLog.OpenAsync(disk, RealEnvironment.Instance));
                Assert.True(refusal is StorageException, $"An unfinished copy opens as a new store. {refusal}");
                Assert.Contains("restore or backup that has not finished", refusal.Message, StringComparison.Ordinal);
            }

            OnDisk.Run(image, copy);
        }

        OnDisk.Run(image, static async disk =>
        {
            await using var store = await StoreEngine.OpenReadOnlyAsync(
                new ReadOnlyLog(disk, held: null), new() { ReadOnly = true }, RealEnvironment.Instance, default);
            var pairs = store.Store.Range(new RangeOp(KeyRange.All)).Value.Kvs;
            Assert.Equal(Keys.Select(static key => $"{key}=1"), pairs.Select(static kv => $"{kv.Key}={kv.Value}"));
        });
    }
}
