using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Embedded;
using Vigil.Sim.Audit;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>The error of a failed call says where it failed, and whether anything can still happen.</summary>
public sealed class RemoteErrorTests
{
    [Fact]
    public async Task A_failed_read_names_the_addresses()
    {
        string[] addresses = [Addresses.Local(Ports.Next()), Addresses.Local(Ports.Next())];
        var options = new VigilClientOptions { AttemptsMax = 2, RequestTimeout = TimeSpan.FromMinutes(1) };
        await using var client = VigilChannel.Connect(addresses, options, new());

        var call = await Assert.ThrowsAsync<RpcException>(() => client.GetAsync(new RangeRequest()));
        var store = await Assert.ThrowsAsync<IOException>(() => VigilStore.ConnectAsync(client));

        Assert.Contains(string.Join(", ", addresses), call.Message, StringComparison.Ordinal);
        Assert.Contains(string.Join(", ", addresses), store.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("take effect", store.Message, StringComparison.Ordinal);
    }

    [EtcdProperty(Executions = 40)]
    public async Task Only_a_write_with_an_unknown_outcome_may_take_effect(SimEtcd etcd)
    {
        var withoutEffect = new List<string>();
        etcd.StartClient("app", async app =>
        {
            VigilStore? store = null;
            for (var i = 0; i < 20; i++)
            {
                var value = $"{app.Clock.GetTimestamp()}";
                var read = await Record.ExceptionAsync(async () => store = await VigilStore.ConnectAsync(app.Client));
                Assert.False(read is not null && MayTakeEffect(read));
                if (store is not null && await Record.ExceptionAsync(() => store.PutAsync("k", value)) is { } write)
                {
                    withoutEffect.AddRange(MayTakeEffect(write) ? [] : [value]);
                }

                await Task.Delay(TimeSpan.FromMilliseconds(300), app.Clock);
            }
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();

        var written = etcd.Events("k").Select(static change => change.Value).ToList();
        Assert.Distinct(written);
        Assert.Empty(written.Intersect(withoutEffect));

        static bool MayTakeEffect(Exception failure) =>
            failure is not Core.StoreException { Error: Core.StoreError.NoSpace }
            && Assert.IsType<IOException>(failure).Message.Contains("may still take effect", StringComparison.Ordinal);
    }
}
