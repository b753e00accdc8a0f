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

    /// <summary>The watch has seen no key, and the stores differ only in its quiet revisions.</summary>
    [Theory]
    [InlineData(Tool.Etcd)]
    [InlineData(Tool.NewerEtcd)]
    public async Task The_watched_keys_reveal_a_change_in_quiet_revisions(string program)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var token = timeout.Token;

        // On etcd 3.4.23, only periodic progress advances a position.
        var etcd = ServerProgram.Etcd(Tool.PathOf(program))
            .WithSettings(new Dictionary<Setting, int> { [Setting.ProgressMs] = 200 });
        await using var fleet = await Fleet.StartAsync(FleetOptions.Temporary(etcd, members: 1), token);
        await using var client = VigilChannel.Connect(fleet.Urls[0]);
        string[] prefixes = ["kept/", "put/", "deleted/"];
        var cursors = new MemoryCursorStore();

        await WriteAsync(changes: false);
        foreach (var prefix in prefixes)
        {
            var watch = client.Watch(OptionsOf(prefix) with { ProgressNotify = true }, token);
            await cursors.SaveAsync(prefix, (await watch.FirstAsync(token)).Position!, token);
        }

        await fleet.KillAsync(0);
        Directory.Delete(fleet.Processes[0].Place.Data, recursive: true);
        await fleet.RestartAsync(0);
        await WriteAsync(changes: true);
        await client.CompactAsync(7, token);
        await client.PutAsync("kept/b", "", token);

        Assert.Single((await ResumeAsync("kept/")).Events);
        await Assert.ThrowsAsync<StoreResetException>(() => ResumeAsync("put/"));
        await Assert.ThrowsAsync<StoreResetException>(() => ResumeAsync("deleted/"));

        static ClientWatchOptions OptionsOf(string prefix) =>
            ClientWatchOptions.For(KeySelector.Prefix(prefix)) with { StartRevision = 5 };

        async Task<Api.WatchResponse> ResumeAsync(string prefix) => await client
            .WatchAsync(OptionsOf(prefix) with { CursorStore = cursors, CursorName = prefix }, token).FirstAsync(token);

        // Writes the revisions 2 to 9.
        async Task WriteAsync(bool changes)
        {
            foreach (var key in (string[])["kept/a", "put/a", "deleted/a", changes ? "put/a" : "x", "x", "x"])
            {
                await client.PutAsync(key, "", token);
            }

            await (changes ? client.DeleteAsync("deleted/a", token) : (Task)client.PutAsync("x", "", token));
            await client.PutAsync("x", "", token);
        }
    }
}
