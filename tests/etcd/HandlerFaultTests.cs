using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>Faults also begin between the steps of a client's own code, and an operator can remove its keys.</summary>
[Trait("Category", "Slow")]
public sealed class HandlerFaultTests
{
    [Theory]
    [InlineData(nameof(Subjects.SavesPositionInsideRevision), 1)]
    [InlineData(nameof(Subjects.SavesPositionInsideRevision), 1000)]
    [InlineData(nameof(Subjects.SavesPositionInsideRevision), 2000)]
    [InlineData(nameof(Subjects.WritesAfterStaleCheck), 1)]
    [InlineData(nameof(Subjects.NeverRestoresItsKey), 1)]
    [InlineData(nameof(Subjects.NeverReplacesItsLease), 1)]
    public async Task The_bug_is_found(string method, ulong seed) => Assert.Matches(
        "(Equal|True|Single)Exception",
        (await Cases.Of<Subjects>(method).FindAsync(onMachines: false, seed, executions: 60)).Message);

    internal sealed class Subjects
    {
        private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(50);
        private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(15);

        [EtcdProperty(Members = 1, Faults = EtcdFaults.CrashAnywhere)]
        public async Task SavesPositionInsideRevision(SimEtcd etcd, [Keys("c/")] EtcdScript script)
        {
            var (handled, position) = (new HashSet<(string, long)>(), 1L);
            etcd.StartClient("app", async app =>
            {
                var watch = ClientWatchOptions.For(KeySelector.Prefix("c/")) with { StartRevision = position + 1 };
                await foreach (var response in app.Client.WatchAsync(watch, default))
                {
                    foreach (var change in response.Events)
                    {
                        await Task.Delay(Work, app.Clock);
                        handled.Add((change.Kv.Key.ToStringUtf8(), position = change.Kv.ModRevision));
                    }
                }
            });
            await etcd.RunAsync(script);
            await etcd.SettleAsync();
            Assert.Equal(etcd.Events("c/").Count, handled.Count);
        }

        /// <summary>No message is near the window between the check and the write.</summary>
        [EtcdProperty(Members = 1, Faults = EtcdFaults.Pause)]
        public Task WritesAfterStaleCheck(SimEtcd etcd)
        {
            etcd.StartClient("app", async app =>
            {
                var lease = await app.Client.HoldLeaseAsync(Ttl, default);
                await Task.Delay(Work, app.Clock);
                if (!lease.IsLost)
                {
                    await Task.Delay(Work / 10, app.Clock);
                    Assert.True(!lease.IsLost);
                }

                await Task.Delay(Timeout.InfiniteTimeSpan, app.Clock);
            });
            return etcd.RunAsync();
        }

        [EtcdProperty(Members = 1, Faults = EtcdFaults.Operator)]
        public Task NeverRestoresItsKey(SimEtcd etcd) =>
            RegisterAsync(etcd, static app => app.Client.PutAsync("nodes/a", "up", default));

        [EtcdProperty(Members = 1, Faults = EtcdFaults.Operator)]
        public Task NeverReplacesItsLease(SimEtcd etcd) => RegisterAsync(etcd, static async app =>
        {
            var lease = await app.Client.HoldLeaseAsync(Ttl, default);
            var put = new PutRequest { Key = KeySelector.Exactly("nodes/a").Key, Lease = lease.Id };
            while (await Record.ExceptionAsync(() => app.Client.PutAsync(put, default)) is not RpcException)
            {
                await Task.Delay(Ttl, app.Clock);
            }
        });

        private static async Task RegisterAsync(SimEtcd etcd, Func<EtcdApp, Task> register)
        {
            etcd.StartClient("app", register);
            await etcd.RunAsync();
            await etcd.SettleAsync();
            Assert.Single(etcd.Contents("nodes/"));
        }
    }
}
