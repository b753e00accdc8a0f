using Grpc.Core;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>The expected contents and the gap-free check.</summary>
[Trait("Category", "Slow")]
public sealed class ExpectationTests
{
    private static readonly EtcdEvent[] Changes =
        [new("c/a", "grün", 2), new("c/b", "", 3), new("c/a", null, 4), new("c/b", "2", 5)];

    [EtcdProperty(Members = 3, Executions = 20)]
    public async Task A_script_is_applied_once_and_in_order_despite_faults(SimEtcd etcd)
    {
        etcd.StartClient("reader", ReadAsync);
        await etcd.RunAsync(new EtcdScript().Put("c/a", "grün").Put("c/b", "").Delete("c/a").Put("c/b", "2"));

        var events = etcd.Events("c/");
        Assert.Equal(Changes.Select(one => (one.Key, one.Value)), events.Select(one => (one.Key, one.Value)));
        Assert.Equal([new("c/a", "grün"), new("c/b", "")], etcd.Contents("c/", events[1].Revision).ToList());
        Assert.Equal([new("c/b", "2")], etcd.Contents("c/").ToList());
        Assert.Throws<ArgumentOutOfRangeException>(() => etcd.Contents("c/", etcd.Revision + 1));
    }

    [EtcdProperty(Executions = 20)]
    public async Task A_generated_script_uses_the_given_names_and_values(
        SimEtcd etcd, [Keys("c/", Names = ["x"], Values = ["{}"])] EtcdScript script)
    {
        etcd.StartClient("reader", ReadAsync);
        await etcd.RunAsync(script);
        Assert.All(etcd.Events("c/"), change => Assert.True(change is ("c/x", "{}" or null, _)));
    }

    [EtcdProperty(Executions = 20)]
    public async Task A_script_runs_after_a_client_has_enabled_authentication(SimEtcd etcd)
    {
        await etcd.StartClient("setup", async app =>
        {
            await app.Client.AddUserAsync("root", "secret", default);
            await app.Client.GrantRoleAsync("root", "root", default);
            await app.Client.EnableAuthAsync(default);
        }).Completion;
        await etcd.RunAsync(new EtcdScript().Put("a", "1").Put("a", "2").Put("a", "3"));

        Assert.Equal("3", etcd.Contents("a")["a"]);
        await etcd.StartClient(
            "guest", app => Assert.ThrowsAsync<RpcException>(() => app.Client.GetAsync("a", default))).Completion;
    }

    [Theory]
    [InlineData("2345", 0, null)]
    [InlineData("45", 3, null)]
    [InlineData("25", 4, null)]
    [InlineData("", 5, null)]
    [InlineData("245", 0, "Reliable: The watch has a gap at revision 3")]
    [InlineData("5", 3, "Reliable: The watch has a gap at revision 4")]
    [InlineData("24", 5, "Reliable: The watch has a gap at revision 3")]
    [InlineData("234", 0, "Convergence: The watch has a gap at revision 5")]
    [InlineData("23345", 0, "Unique: ")]
    [InlineData("2435", 0, "Ordered: ")]
    public void Only_a_list_excuses_missing_events(string revisions, long listedAt, string? expected)
    {
        var message = Check([.. revisions.Select(digit => Changes[digit - '2'])], listedAt);
        Assert.Equal(expected, message?[..(expected ?? message).Length]);
    }

    [Theory]
    [InlineData("c/a", "other", 2, "Faithful")]
    [InlineData("c/a", null, 2, "Faithful")]
    [InlineData("c/a", "grün", 99, "Faithful")]
    [InlineData("c/a", "grün", -1, "Faithful")]
    [InlineData("d/a", "grün", 2, "Filtered")]
    public void An_event_that_did_not_happen_fails(string key, string? value, long revision, string expected) =>
        Assert.StartsWith(expected, Check([new(key, value, revision), .. Changes[1..]], 0), StringComparison.Ordinal);

    private static Task ReadAsync(EtcdApp app) =>
        Record.ExceptionAsync(() => app.Client.GetAsync(KeySelector.Prefix("c/"), default));

    private static string? Check(EtcdEvent[] events, long listedAt) =>
        Simulation.Search(new() { Executions = 1, ShrinkExecutionsMax = 0 }, async world =>
        {
            var etcd = await SimEtcd.StartAsync(world, new() { Members = 1 });
            foreach (var (key, value, revision) in Changes)
            {
                await (value is null ? etcd.DeleteAsync(key) : etcd.PutAsync(key, value));
                var prefix = KeySelector.Prefix(revision == listedAt ? "c/" : "d/");
                await etcd.StartClient($"app{revision}", app => app.Client.GetAsync(prefix, default)).Completion;
            }

            etcd.AssertGapFree("c/", events);
        }).Failure?.Message;
}
