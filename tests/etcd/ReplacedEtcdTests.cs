using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A watch resumes on a real etcd that has the same cluster ID and a higher revision than before.</summary>
[Trait("Category", "Tools")]
public sealed class ReplacedEtcdTests
{
    [Theory]
    [InlineData("put", false)]
    [InlineData("put", true)]
    [InlineData("delete", false)]
    [InlineData("snapshot", false)]
    public async Task The_last_delivered_key_reveals_a_deleted_directory(string last, bool isCompacted)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var token = timeout.Token;
        await using var fleet = await Fleet.StartAsync(
            FleetOptions.Temporary(ServerProgram.Etcd(Tool.PathOf(Tool.NewerEtcd)), members: 1), token);
        await using var client = VigilChannel.Connect(fleet.Urls[0]);
        var cursors = new MemoryCursorStore();
        var options = ClientWatchOptions.For(KeySelector.Prefix("w/")) with { CursorStore = cursors, CursorName = "w" };

        await client.PutAsync("w/a", "old", token);
        await (last == "delete" ? client.DeleteAsync("w/a", token) : (Task)client.PutAsync("other", "", token));
        await client.PutAsync("other", "", token);
        var watch = client.Watch(options with { StartRevision = 2, SnapshotFirst = last == "snapshot" }, token);
        await watch.RequestProgressAsync();
        await watch.Where(static response => response.IsProgressNotify).FirstAsync(token);

        // After a restart, the key is unchanged, so the watch continues.
        await fleet.KillAsync(0);
        await fleet.RestartAsync(0);
        await client.PutAsync("w/b", "", token);
        var resumed = await client.WatchAsync(options, token).FirstAsync(token);
        Assert.Equal("w/b", Assert.Single(resumed.Events).Kv.Key.ToStringUtf8());

        await fleet.KillAsync(0);
        Directory.Delete(fleet.Processes[0].Place.Data, recursive: true);
        await fleet.RestartAsync(0);
        await client.PutAsync(last == "delete" ? "w/c" : "w/a", "new", token);
        for (var i = 0; i < 5; i++)
        {
            await client.PutAsync("other", "", token);
        }

        await (isCompacted ? client.CompactAsync(3, token) : Task.CompletedTask);
        var reset = await Assert.ThrowsAsync<StoreResetException>(
            async () => await client.WatchAsync(options, token).FirstAsync(token));
        Assert.Contains("it has replaced revision", reset.Message, StringComparison.Ordinal);
    }
}
