using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Checks that users leave no resources behind in the client or its servers after they are done.</summary>
internal sealed class ClientLeakCheck(
    VigilClient client, SimProcess process, FakeServers servers, SimProcess driver, Func<string, int, int> below,
    Action<string> fail)
{
    /// <summary>Longer than a server needs to notice that a client has disconnected.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(5);

    /// <summary>Checks a client that is idle but has not been closed.</summary>
    public async Task CheckAsync()
    {
        await Task.Delay(Soon, driver.Clock);
        var running = process.Running.Concat(servers.Running).ToList();
        if (running.Count > 0 || client.SharedWatches > 0)
        {
            fail(
                $"the client is idle, but still runs {string.Join(", ", running)}, with {client.SharedWatches} shared "
                + "watches");
        }

        CheckTimers();
    }

    /// <summary>Cancels calls that no server answers, and checks that nothing keeps waiting.</summary>
    public async Task GiveUpAsync()
    {
        for (var server = 0; server < servers.Count; server++)
        {
            servers.Pause(server);
        }

        using var enough = new CancellationTokenSource();
        var ends = new Join(driver.Scheduler, 3);
        Spawn(() => client.GetAsync("a", enough.Token));
        Spawn(() => client.KeepLeaseAliveOnceAsync(1, enough.Token));
        Spawn(async () =>
        {
            await foreach (var response in client.WatchAsync(ClientWatchOptions.For("a"), enough.Token))
            {
                fail($"a stopped server sent {response.ToText()}");
            }
        });
        await Task.Delay(TimeSpan.FromMilliseconds(100 * below("patience", 10)), driver.Clock);
        enough.Cancel();
        await ends;
        CheckTimers();
        servers.Heal();

        void Spawn(Func<Task> call) => _ = process.Spawn("gives up", () => ends.RunAsync(async () =>
        {
            try
            {
                await call();
            }
            catch (OperationCanceledException) when (enough.IsCancellationRequested)
            {
                // The expected end.
            }
        }));
    }

    private void CheckTimers()
    {
        if (driver.Scheduler.CountTimers(process) is > 0 and var timers)
        {
            fail($"the client is idle, but {timers} of its timers are still pending");
        }
    }
}
