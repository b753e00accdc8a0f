using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Membership changes are refused if no majority of the members would respond after them.</summary>
public sealed class ReconfigTests
{
    [Fact]
    public void With_a_silent_member_only_changes_that_keep_a_majority_are_made()
    {
        var stage = new NodeStage(voters: 3);
        stage.Run(async () =>
        {
            stage.Peers[0].IsObedient = true;
            var cluster = await LeadAsync(stage);
            await RefuseAsync(EtcdErrors.Unhealthy, cluster.MemberAddAsync(Add("http://new:2380")));
            await RefuseAsync(
                EtcdErrors.Unhealthy, cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = stage.Peers[0].Id }));
            await cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = stage.Peers[1].Id });
            var added = await cluster.MemberAddAsync(Add("http://new:2380"));
            await cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = added.Member.ID });
        });
    }

    [Fact]
    public void A_follower_passes_on_the_refusal_of_the_leader()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            var followers = stage.Cluster.Members.Where(member => member != stage.Leader).ToList();
            followers[0].Kill(isSilent: false);
            var refusal = await Assert.ThrowsAsync<RpcException>(
                () => followers[1].Node!.AddMemberAsync(["http://new:2380"], isLearner: false, default).AsTask());
            Assert.Equal(EtcdErrors.Unhealthy.Message, refusal.Status.Detail);
        });
    }

    /// <summary>Each of the two changes is safe, and both together would leave two of four members.</summary>
    [Fact]
    public void Of_two_members_that_are_added_at_once_one_is_refused()
    {
        var stage = new NodeStage(voters: 2);
        stage.Run(async () =>
        {
            stage.Peers[0].IsObedient = true;
            var cluster = await LeadAsync(stage);
            var failures = await Task.WhenAll(
                Record.ExceptionAsync(() => cluster.MemberAddAsync(Add("http://one:2380")).ResponseAsync),
                Record.ExceptionAsync(() => cluster.MemberAddAsync(Add("http://other:2380")).ResponseAsync));
            var refusal = Assert.IsType<RpcException>(Assert.Single(failures, failure => failure is not null));
            Assert.Equal(EtcdErrors.Unhealthy.Message, refusal.Status.Detail);
            await stage.Node.ProposeAsync(new GrantLeaseCommand(7, 2), CancellationToken.None);
        });
    }

    [Theory]
    [InlineData("http://new")]
    [InlineData("http://new:2380/")]
    [InlineData("http://new:2380/path")]
    [InlineData("tcp://new:2380")]
    public void Peer_URLs_are_refused_as_in_etcd(string url)
    {
        var stage = new NodeStage(voters: 1);
        stage.Run(async () =>
        {
            var cluster = await LeadAsync(stage);
            await RefuseAsync(EtcdErrors.MemberBadURLs, cluster.MemberAddAsync(Add(url)));
        });
    }

    private static async Task<Cluster.ClusterClient> LeadAsync(NodeStage stage)
    {
        // The names of the members are published through the log.
        await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
        await stage.Node.ConfirmReadAsync(CancellationToken.None);
        return new Cluster.ClusterClient(stage.Connect());
    }

    private static MemberAddRequest Add(string url) => new() { PeerURLs = { url } };

    private static async Task RefuseAsync<T>(EtcdError expected, AsyncUnaryCall<T> call)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
        Assert.Equal(expected.Message, refusal.Status.Detail);
    }
}
