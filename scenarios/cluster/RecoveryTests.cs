using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>What operators do when members are lost for good.</summary>
[Trait("Category", "Slow")]
public sealed class RecoveryTests
{
    private const string Force = "--force-new-cluster";

    [Fact]
    [Trait("Category", "Long")]
    public async Task The_last_member_continues_alone_and_a_lost_one_that_returns_is_told_of_its_removal()
    {
        using var cluster = await TestCluster.StartAsync();
        var last = await cluster.LeaderAsync();
        var lost = cluster.Members.Where(member => member != last).ToList();
        await last.Client.PutAsync("k", "acknowledged", Deadline.Token);
        await last.Process.KillAsync();
        await RefusedAsync(last, "3 of the 3 voters respond, which is a majority");
        await RefusedAsync(last, "another member is still running", "--peer-secret-file", await SecretAsync(last));
        await Task.WhenAll(lost.Select(member => member.Process.KillAsync()));

        await last.StartAsync(Force);
        await cluster.PutAsync("later", "1");
        Assert.Equal("acknowledged", (await last.Client.GetAsync("k", Deadline.Token)).Kvs[0].Value.ToStringUtf8());
        Assert.Contains("were removed. Omit --force-new-cluster", last.Process.Output, StringComparison.Ordinal);
        using var returned = VigilProcess.Start(lost[0].Flags);
        Assert.Equal(7, await returned.ExitAsync());

        await last.Process.KillAsync();
        await last.StartAsync();
        await cluster.PutAsync("later", "2");
        Assert.Equal(last.Name, Assert.Single((await last.Client.ListMembersAsync(Deadline.Token)).Members).Name);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Of_the_survivors_only_the_one_with_the_newest_log_can_be_forced_even_if_it_is_a_learner()
    {
        using var cluster = await TestCluster.StartAsync("--max-learners", "2");
        var learner = await cluster.AddLearnerAsync("d");
        await cluster.Client.AddMemberAsync([TestMember.NewUrl()], isLearner: true, Deadline.Token);
        var leader = await cluster.LeaderAsync();
        var behind = cluster.Members.First(member => member != leader);
        await behind.Process.KillAsync();
        await cluster.PutAsync("k", "newest");
        await cluster.CatchUpAsync(learner);
        await Task.WhenAll(cluster.Members.Except([behind, learner]).Select(member => member.Process.KillAsync()));

        await RefusedAsync(behind, $"the member at {learner.PeerUrl} has a newer WAL");
        await learner.Process.KillAsync();
        await learner.StartAsync(Force);
        var read = await Deadline.UntilAsync<Api.RangeResponse>(
            "it leads", async () => await learner.Client.GetAsync("k", Deadline.Token));
        Assert.Equal("newest", read.Kvs[0].Value.ToStringUtf8());
        Assert.False(Assert.Single((await learner.Client.ListMembersAsync(Deadline.Token)).Members).IsLearner);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task A_lost_member_is_replaced_by_one_command(bool keepsUrls)
    {
        using var cluster = await TestCluster.StartAsync();
        var leader = await cluster.LeaderAsync();
        var lost = cluster.Members.First(member => member != leader);
        var id = lost.Id;
        await lost.Process.KillAsync();
        Directory.Delete(lost.Directory, recursive: true);
        var successor = keepsUrls ? lost : cluster.Add("d");
        string[] replace =
            ["--endpoints", leader.Endpoint, "member", "replace", id, successor.Name, "--peer-urls", successor.PeerUrl];
        var replacing = Cli.RunAsync(replace);
        await Deadline.UntilAsync("a learner is added", async () =>
            (await leader.Client.ListMembersAsync(Deadline.Token)).Members.Any(member => member.IsLearner));
        await leader.Client.PutAsync("k", "while it waits", Deadline.Token);
        await successor.StartAsync(
            "--initial-cluster", $"{leader.Entry},{successor.Entry}", "--initial-cluster-state", "existing");

        var printed = await replacing;
        Assert.Contains($"Member {successor.Id} promoted\n", printed, StringComparison.Ordinal);
        Assert.Contains($"Member {id} removed\n", printed, StringComparison.Ordinal);
        var members = (await leader.Client.ListMembersAsync(Deadline.Token)).Members;
        Assert.Equal([false, false, false], members.Select(member => member.IsLearner || $"{member.ID:x}" == id));
        Assert.Equal("", await Cli.RunAsync(replace));
    }

    /// <summary>Writes a secret that the other members don't have.</summary>
    private static async Task<string> SecretAsync(TestMember member)
    {
        var file = $"{member.Directory}.secret";
        await File.WriteAllTextAsync(file, "0123456789abcdef0123456789abcdef", Deadline.Token);
        return file;
    }

    private static async Task RefusedAsync(TestMember member, string why, params string[] flags)
    {
        using var process = VigilProcess.Start([.. member.Flags, Force, .. flags]);
        Assert.Equal(1, await process.ExitAsync());
        Assert.Contains(why, process.Errors, StringComparison.Ordinal);
    }
}
