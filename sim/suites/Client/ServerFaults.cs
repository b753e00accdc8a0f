using Vigil.Model;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>Changes keys while clients are running, and injects faults of one kind.</summary>
internal sealed class ServerFaults(
    ResponseFaultKind kind,
    FakeServers servers,
    SimNetwork network,
    SimProcess driver,
    SimProcess client,
    SilentServer silent,
    Func<string, int, int> below)
{
    /// <summary>Runs for a few seconds and then heals all faults, except for a server that is to stay silent.</summary>
    public async Task RunAsync()
    {
        servers.ResponseFaults.IsPrompt = kind == ResponseFaultKind.Refusals;
        servers.ResponseFaults.Odds =
            kind is ResponseFaultKind.Refusals or ResponseFaultKind.Any ? 2 + below("odds", 8) : 0;
        var events = below("events", 16);
        foreach (var index in driver.Scheduler.Repeat("event", events))
        {
            var left = events - index;
            await Task.Delay(TimeSpan.FromMilliseconds(below("pause", 20) * 50), driver.Clock);
            if (kind == ResponseFaultKind.OneSilent && left == 1 + (events / 2))
            {
                servers.Pause(0);
                silent.Begin();
            }

            if (kind is ResponseFaultKind.None or ResponseFaultKind.OneSilent || below("event", 3) > 0)
            {
                Change();
            }
            else
            {
                ResponseFaults(below("server", servers.Count));
            }
        }

        if (kind != ResponseFaultKind.OneSilent)
        {
            servers.Heal();
        }
    }

    private void ResponseFaults(int server)
    {
        switch (below("which", kind == ResponseFaultKind.Refusals ? 3 : 6))
        {
            case 0:
                network.Reset(client.Name, FakeServers.NameOf(server));
                break;
            case 1:
                servers.Kill(server, isSilent: false);
                break;
            case 2:
                servers.History.Model.Apply(new CompactRequest(1 + below("compact", (int)servers.History.Revision)));
                break;
            case 3:
                servers.Kill(server, isSilent: true);
                break;
            case 4:
                servers.Pause(server);
                break;
            default:
                network.SetBlocked(FakeServers.NameOf(server), client.Name, isBlocked: true);
                break;
        }
    }

    private void Change()
    {
        var first = below("first", FakeHistory.Keys);
        servers.History.Change(
            Enumerable.Range(first, Math.Min(FakeHistory.Keys - first, 1 + below("changes", 3))),
            below("deletes", 3) == 2);
    }
}
