using Vigil.Api;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>
/// Fake servers with a common history that the client library can't distinguish from real ones. Their processes are
/// killed, paused and partitioned, and they misbehave in every permitted way.
/// </summary>
internal sealed class FakeServers
{
    private readonly Scheduler _scheduler;
    private readonly SimNetwork _network;
    private readonly FakeVersions _versions;
    private readonly SimProcess[] _processes;

    /// <summary>Starts the servers.</summary>
    /// <param name="count">The number of servers; at least 1.</param>
    /// <param name="scheduler">The scheduler to run on.</param>
    /// <param name="network">The network to listen on.</param>
    /// <param name="below">Draws random numbers.</param>
    public FakeServers(int count, Scheduler scheduler, SimNetwork network, Func<string, int, int> below)
    {
        _scheduler = scheduler;
        _network = network;
        ResponseFaults = new ResponseFaults(scheduler.NewProcess("trouble"), below);
        Keys = new FakeKeys(History, ResponseFaults);
        Leases = new FakeLeases(ResponseFaults);
        Watches = new FakeWatches(History, ResponseFaults, below);
        _versions = new FakeVersions(ResponseFaults, needsRoot: below("status needs root", 4) == 3);
        _processes = [.. Enumerable.Range(0, count).Select(Start)];
    }

    /// <summary>The data that they serve.</summary>
    public FakeHistory History { get; } = new();

    /// <summary>The faults that they inject into responses.</summary>
    public ResponseFaults ResponseFaults { get; }

    /// <summary>The key-value service.</summary>
    public FakeKeys Keys { get; }

    /// <summary>The lease service.</summary>
    public FakeLeases Leases { get; }

    /// <summary>The watch service.</summary>
    public FakeWatches Watches { get; }

    /// <summary>The number of servers.</summary>
    public int Count => _processes.Length;

    /// <summary>The running tasks; there must be none once all clients have disconnected.</summary>
    public IEnumerable<string> Running => _processes.SelectMany(process => process.Running);

    /// <summary>The name that a server listens on.</summary>
    public static string NameOf(int server) => $"server{server + 1}";

    /// <summary>Kills a server. Its connections are reset unless the whole machine fails silently.</summary>
    public void Kill(int server, bool isSilent)
    {
        _processes[server].Kill();
        _network.Killed(_processes[server], isSilent);
    }

    /// <summary>Kills all servers, so that connections are refused.</summary>
    public void KillAll()
    {
        for (var server = 0; server < Count; server++)
        {
            Kill(server, isSilent: false);
        }
    }

    /// <summary>Pauses a server without ending its process: it does not respond to anything, including pings.</summary>
    public void Pause(int server) => _network.Pause(_processes[server]);

    /// <summary>Makes all servers work correctly.</summary>
    public void Heal()
    {
        ResponseFaults.Odds = 0;
        _network.Heal();
        for (var server = 0; server < Count; server++)
        {
            _processes[server].Resume();
            if (!_processes[server].IsAlive)
            {
                _processes[server] = Start(server);
            }
        }
    }

    private SimProcess Start(int number)
    {
        var process = _scheduler.NewProcess(NameOf(number));
        var server = new SimServer(process);
        KV.BindService(server, Keys);
        Lease.BindService(server, Leases);
        Watch.BindService(server, Watches);
        Maintenance.BindService(server, _versions);
        _network.Listen(server);
        return process;
    }
}
