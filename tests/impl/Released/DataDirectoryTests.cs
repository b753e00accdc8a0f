using System.IO.Compression;
using System.Text.Json;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Storage;
using Vigil.Tests.Impl.Storage;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Released;

/// <summary>
/// The data directories of released builds are taken over. Each <c>data.zip</c> is that of a member that was killed,
/// and <c>data.jsonl</c> has what it answered to <c>etcdctl get</c> at revision 15 and at the end.
/// </summary>
public sealed class DataDirectoryTests
{
    private const int Kills = 60;
    private const int PresentFormat = 3;

    [Theory]
    [InlineData("51b6af34")]
    [InlineData("6c0211c8")]
    [Trait("Category", "Slow")]
    public void A_released_directory_is_taken_over_wherever_the_first_start_is_killed(string release)
    {
        var folder = Path.Combine(Repository.Root, "tests", "impl", "Released", release);
        var killedWith = Enumerable.Range(0, Kills).Select(steps => TakeOver(folder, steps)).ToList();

        // The kills are before, in the middle of, and after the change.
        Assert.Contains((false, 1), killedWith);
        Assert.Contains((true, 1), killedWith);
        Assert.Contains((true, PresentFormat), killedWith);
    }

    [Theory]
    [InlineData("6cfd5b81")]
    [InlineData("dfc5e06c")]
    [InlineData("1effb062")]
    [Trait("Category", "Slow")]
    public void A_released_directory_with_files_of_values_opens_wherever_the_first_start_is_killed(string release)
    {
        var folder = Path.Combine(Repository.Root, "tests", "impl", "Released", release);
        Assert.All(Enumerable.Range(0, Kills), steps => Assert.Equal((true, 2), TakeOver(folder, steps)));
    }

    /// <returns>Whether there were files of values after the kill, and the format of the newest snapshot.</returns>
    private static (bool HasValues, int Format) TakeOver(string folder, int steps)
    {
        var scheduler = new Scheduler(new ChoiceStream(new RandomWalk((ulong)steps)));
        var failures = new List<string>();
        var plan = ClusterPlan.Of(
            new WorldOptions { Members = 1 }, default, (_, e) => failures.Add($"{e}"), (_, text) => failures.Add(text));
        StorageIdentity ids = default;
        OnDisk.Run(
            Unpack(folder, new DiskImage("old")), async disk => ids = await LogOpener.IdentityAsync(disk) ?? ids);
        var member = new MemberHost(
            scheduler,
            new SimNetwork(scheduler, new LinkOptions()),
            plan,
            new ServerIdentity(ids.ClusterId, ids.MemberId) { Name = ServerNames.OfMember(0) },
            founding: null,
            hosts: [],
            new MachineProfile(0, 0));
        Unpack(folder, member.Disk);
        var (driver, killedWith) = (scheduler.NewProcess("driver"), (false, 0));
        var end = driver.Spawn("main", async () =>
        {
            member.Start();
            for (var i = 0; i < 4 * steps; i++)
            {
                await Task.Yield();
            }

            for (var start = 0; start < 2; start++)
            {
                member.Kill(isSilent: false);
                killedWith = start == 0 ? (member.ValueFiles.Count > 0, FormatOf(member.Disk)) : killedWith;
                member.Start();
                await Task.Delay(TimeSpan.FromSeconds(10), driver.Clock);
                Check(member.Store, File.ReadAllLines(Path.Combine(folder, "data.jsonl")));
                Assert.NotEmpty(member.ValueFiles);
                Assert.InRange(FormatOf(member.Disk), 2, PresentFormat);
            }
        });
        Assert.True(scheduler.Run(end, maxSteps: 100_000));
        Assert.Null(end.Exception);
        Assert.Empty(failures);
        return killedWith;
    }

    private static int FormatOf(DiskImage disk) =>
        disk.Read(disk.Names.Last(static name => FileNames.ReadSnapshot(name) is not null))[8];

    private static DiskImage Unpack(string folder, DiskImage disk)
    {
        using var zip = ZipFile.OpenRead(Path.Combine(folder, "data.zip"));
        foreach (var entry in zip.Entries)
        {
            using var content = entry.Open();
            var bytes = new byte[entry.Length];
            content.ReadExactly(bytes);
            disk.Put(entry.Name, bytes);
        }

        return disk;
    }

    private static void Check(WatchableStore? store, string[] answers)
    {
        Assert.NotNull(store);
        Assert.Equal((48, 10), (store.CurrentRevision, store.CompactRevision));
        Assert.Equal(["leased"], store.FindLease(Assert.Single(store.ListLeases()).Id)?.Keys.Select(key => $"{key}"));
        foreach (var (revision, answer) in ((long[])[15, 48]).Zip(answers))
        {
            using var json = JsonDocument.Parse(answer);
            Assert.Equal(
                json.RootElement.GetProperty("kvs").EnumerateArray().Select(static kv => (
                    Bytes.Wrap(kv.GetProperty("key").GetBytesFromBase64()),
                    Bytes.Wrap(kv.GetProperty("value").GetBytesFromBase64()),
                    kv.GetProperty("create_revision").GetInt64(),
                    kv.GetProperty("mod_revision").GetInt64(),
                    kv.GetProperty("version").GetInt64())),
                store.Range(new RangeOp(KeyRange.All) { Revision = revision }).Value.Kvs
                    .Select(static kv => (kv.Key, kv.Value, kv.CreateRevision, kv.ModRevision, kv.Version)));
        }
    }
}
