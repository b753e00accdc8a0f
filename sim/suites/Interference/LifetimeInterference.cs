using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Embedded;

namespace Vigil.Sim.Suites;

/// <summary>Pauses or disposes a client while its leases are in use.</summary>
internal static class LifetimeInterference
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(3);

    /// <summary>The process pauses while a renewal is on its way. The late response must not keep the lease.</summary>
    public static async Task PauseHolderAsync(InterferenceTest test)
    {
        var world = test.World;
        await using var lease = await test.Client.HoldLeaseAsync(TimeToLive);
        world.Slow(test.Server.Name, test.Process.Name, TimeToLive / 6);
        await world.Test.Spawn("pause", async () =>
        {
            await world.Delay(TimeToLive * 5 / 12);
            test.Process.Pause();

            // The term of the grant is over, but the term of the renewal may not be.
            await world.Delay(TimeToLive * test.Draw.OneOf("pause", [0.75, 2]));
            test.Process.Resume();
        });

        world.Check(lease.IsLost, "A lease that may have expired during a pause doesn't count as lost.");
        await world.Delay(TimeToLive / 30);
        world.Check(lease is { IsLost: true, Lost.IsCancellationRequested: true }, "A lost lease has come back.");
    }

    /// <summary>A disposal during an outage ends in time, and takes effect when the outage is over.</summary>
    public static async Task DisposeInOutageAsync(InterferenceTest test)
    {
        var (world, client, never) = (test.World, test.Client, CancellationToken.None);
        await using var store = await VigilStore.ConnectAsync(client);
        await using var session = await Session.OpenAsync(client, never);
        var (kind, term) = (test.Draw.Below("disposed", 4), TimeSpan.FromMinutes(10));
        var held = await new DistributedMutex(session, "lock").LockAsync(never);
        IAsyncDisposable[] all = [held, session, await client.HoldLeaseAsync(term), await store.HoldLeaseAsync(term)];
        test.Hook.Before = static _ => throw new RpcException(new Status(StatusCode.Unavailable, "down"));

        var begin = world.Clock.GetTimestamp();
        await all[kind].DisposeAsync();
        var waited = world.Clock.GetElapsedTime(begin);
        test.Hook.Before = null;

        world.Check(waited <= client.RequestTimeout, $"The disposal of a {all[kind].GetType().Name} took {waited}.");
        await world.Delay(InterferenceTest.Soon);
        var left = ((await test.Other.GetAsync(KeySelector.Prefix("lock/"), never)).Count,
            (await test.Other.ListLeasesAsync(never)).Leases.Count);
        world.Check(left == (kind < 2 ? 0 : 1, kind == 0 ? 3 : 2), $"The locks and leases that are left are {left}.");
    }

    /// <summary>A lease of a disposed client or store is lost, and names that cause.</summary>
    public static async Task DisposeClientAsync(InterferenceTest test)
    {
        var (world, client) = (test.World, test.Client);
        await using var store = await VigilStore.ConnectAsync(client);
        await using var ofStore = await store.HoldLeaseAsync(TimeToLive);
        await using var ofClient = await client.HoldLeaseAsync(TimeToLive);
        await world.Delay(TimeToLive * test.Draw.Below("runs for", 7) / 6);

        await store.DisposeAsync();
        await client.DisposeAsync();
        await world.Delay(TimeToLive / 30);
        world.Check(
            (ofStore.LossCause?.InnerException, ofClient.LossCause?.InnerException)
                is (ObjectDisposedException, ObjectDisposedException),
            "A lease doesn't report the disposal of its client or store as the cause of its loss.");
    }
}
