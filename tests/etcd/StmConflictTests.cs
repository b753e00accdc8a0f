using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A conflict isn't a failure of the server, so it doesn't cost the client's whole backoff.</summary>
public sealed class StmConflictTests
{
    [Fact]
    public void A_transaction_that_lost_runs_again_after_about_the_time_of_an_attempt()
    {
        var options = new VigilClientOptions { BackoffMin = TimeSpan.FromHours(1), BackoffMax = TimeSpan.FromHours(1) };
        var failure = Simulation.Search(new() { Executions = 20, ShrinkExecutionsMax = 0 }, async world =>
        {
            var etcd = await SimEtcd.StartAsync(world, new() { Members = 1, Faults = EtcdFaults.None });
            var program = etcd.StartClient("app", async app =>
            {
                await using var client = new VigilClient([app.Invoker], options, app.Clock, app.Process);
                await using var session = await Session.OpenAsync(client, CancellationToken.None);
                var (begin, runs) = (app.Clock.GetTimestamp(), 0);
                await new Stm(session).RunAsync(
                    async keys =>
                    {
                        keys.Put("copy", (await keys.GetAsync("source"))?.ToStringUtf8() ?? "");
                        if (++runs == 1)
                        {
                            await client.PutAsync("source", "changed");
                        }
                    },
                    CancellationToken.None);
                Assert.Equal(2, runs);
                Assert.InRange(app.Clock.GetElapsedTime(begin), TimeSpan.Zero, TimeSpan.FromMinutes(1));
            });
            await program.Completion;
        }).Failure;
        Assert.True(failure is null, failure?.Message);
    }
}
