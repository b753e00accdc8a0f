using System.Net;
using System.Text;
using Grpc.Core;
using Grpc.Health.V1;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>
/// A learner may lag far behind: it answers only clients that expect this, and others use another member.
/// </summary>
[Trait("Category", "Slow")]
public sealed class LearnerTests : IDisposable
{
    private static readonly EtcdError Refusal = EtcdErrors.NotSupportedForLearner;

    private readonly HttpClient _http = Direct.Http();

    public void Dispose() => _http.Dispose();

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_learner_serves_the_same_calls_as_in_etcd_and_clients_fail_over()
    {
        using var cluster = await TestCluster.StartAsync();
        await cluster.PutAsync("k", "1");
        var learner = await cluster.AddLearnerAsync("d");
        Assert.True((await learner.Client.GetStatusAsync(Deadline.Token)).IsLearner);
        await cluster.CatchUpAsync(learner);

        Assert.NotEmpty(await learner.Client.SnapshotAsync(Deadline.Token).ToListAsync(Deadline.Token));
        await RefusesAsync(learner);
        await GoesOnAsync(learner, cluster.Members[0]);
    }

    private async Task RefusesAsync(TestMember learner)
    {
        var (client, token) = (learner.Client, Deadline.Token);
        using var channel = Direct.Channel(learner.ClientUrl);
        await IsRefusedAsync(() => client.GetAsync(KeySelector.Exactly("k"), token));
        await IsRefusedAsync(() => client.PutAsync("k", "2", token));
        await IsRefusedAsync(() => client.TxnAsync(new TxnRequest(), token));
        await IsRefusedAsync(() => client.GrantLeaseAsync(TimeSpan.FromSeconds(60), token));
        await IsRefusedAsync(() => client.KeepLeaseAliveOnceAsync(1, token));
        await IsRefusedAsync(() => client.ListMembersAsync(token));
        await IsRefusedAsync(() => client.HashKvAsync(0, token));
        await IsRefusedAsync(() => client.GetAuthStatusAsync(token));
        await IsRefusedAsync(async () => await new Api.Lock.LockClient(channel).LockAsync(new LockRequest()));
        await IsRefusedAsync(async () => await new Health.HealthClient(channel).CheckAsync(new HealthCheckRequest()));
        await IsRefusedAsync(async () => await client.WatchAsync(ClientWatchOptions.For("k"), token).FirstAsync(token));

        using var body = new StringContent("""{"key":"aw=="}""", Encoding.UTF8, "application/json");
        var answer = await _http.PostAsync(new Uri($"{learner.ClientUrl}/v3/kv/range"), body, token);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains(Refusal.Message, await answer.Content.ReadAsStringAsync(token), StringComparison.Ordinal);
    }

    /// <summary>Includes a write, to make sure that the learner has not applied it.</summary>
    private static async Task GoesOnAsync(TestMember learner, TestMember voter)
    {
        var token = Deadline.Token;
        var lease = (await voter.Client.GrantLeaseAsync(TimeSpan.FromSeconds(60), token)).ID;
        await With(client => client.PutAsync("k", "2", token));
        await With(client => client.GetAsync(KeySelector.Exactly("k"), token));
        await With(client => client.KeepLeaseAliveOnceAsync(lease, token));
        var events = await With(client => client.WatchAsync(
            ClientWatchOptions.For("k") with { StartRevision = 1 }, token).FirstAsync(token).AsTask());
        Assert.Equal("1", events.Events[0].Kv.Value.ToStringUtf8());

        async Task<T> With<T>(Func<VigilClient, Task<T>> call)
        {
            await using var client = VigilChannel.Connect(
                [learner.ClientUrl, voter.ClientUrl], new VigilClientOptions(), new VigilChannelOptions());
            return await call(client);
        }
    }

    private static async Task IsRefusedAsync(Func<Task> call)
    {
        var failure = await Assert.ThrowsAsync<RpcException>(call);
        Assert.Equal((Refusal.Code, Refusal.Message), (failure.StatusCode, failure.Status.Detail));
    }
}
