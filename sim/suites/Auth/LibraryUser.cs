using Grpc.Core;
using Vigil.Client;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Root as a user of the client library, which finds the members and logs in by itself. Whatever happens to its tokens,
/// no call is refused, its renewals go on, and its watch delivers every put.
/// </summary>
internal sealed class LibraryUser(SimWorld world, VigilCluster cluster, MachineProcess machine, Action<string> fail)
{
    private const string Key = "library";

    /// <summary>Longer than all faults together.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly List<long> _delivered = [];

    /// <summary>Puts a key some times, and waits for the events.</summary>
    public async Task RunAsync(int times)
    {
        var process = machine.Process;
        var options = new VigilClientOptions { User = "root", Password = AuthOperator.Password };
        if ($"{options}".Contains(AuthOperator.Password, StringComparison.Ordinal))
        {
            fail("the text of the client's options contains the password");
        }

        await using var client = new VigilClient(
            [.. cluster.Names.Select(static name => $"http://{name}:2379")],
            new Connections(address => (machine.Connect(new Uri(address).Host), new CancellationTokenSource())),
            options,
            process.Clock,
            process,
            process);
        client.KeepSynced(AuthTokenClock.Ttl * world.Choose("syncs", 3));
        using var stop = new CancellationTokenSource();
        var watching = process.Spawn("watch", () => WatchAsync(client, stop.Token));
        var written = new List<long>();
        foreach (var index in world.Repeat("write", times))
        {
            await Task.Delay(AuthTokenClock.Ttl * (world.Choose("rests", 8) == 7 ? 1.5 : 0.001), process.Clock);
            await RenewAsync(client);
            try
            {
                written.Add((await client.PutAsync(Key, "", CancellationToken.None)).Header.Revision);
                await client.GetAsync(KeySelector.Exactly(Key), CancellationToken.None);
            }
            catch (RpcException failure) when (!cluster.IsCalm && AuthCaller.HasUnknownOutcome(failure))
            {
                // A fault has struck.
            }
        }

        for (var end = cluster.Now + Patience; written.Except(_delivered).Any() && cluster.Now < end;)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), process.Clock);
        }

        stop.Cancel();
        await watching;
        if (!_delivered.Where(written.Contains).SequenceEqual(written))
        {
            fail($"root put {string.Join(", ", written)}, and its watch delivered {string.Join(", ", _delivered)}");
        }
    }

    private async Task RenewAsync(VigilClient client)
    {
        while (true)
        {
            try
            {
                await client.KeepLeaseAliveAsync(AuthRequests.Lease, CancellationToken.None).AnyAsync();
                return;
            }
            catch (RpcException failure) when (!cluster.IsCalm && failure.StatusCode == StatusCode.Unavailable)
            {
                // No server has responded in time.
            }
        }
    }

    private async Task WatchAsync(VigilClient client, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var start = 1 + _delivered.LastOrDefault();
            try
            {
                await foreach (var response in client.WatchAsync(
                    ClientWatchOptions.For(Key) with { StartRevision = start, NoDelete = true }, stop))
                {
                    _delivered.AddRange(response.Events.Select(static change => change.Kv.ModRevision));
                }
            }
            catch (RpcException e) when (!cluster.IsCalm && AuthCaller.Says(e, Api.EtcdErrors.RequestTooManyRequests))
            {
                // As with etcd's client, the user learns of this refusal.
                await Task.Delay(TimeSpan.FromSeconds(1), machine.Process.Clock, CancellationToken.None);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // It was ended above.
            }
        }
    }
}
