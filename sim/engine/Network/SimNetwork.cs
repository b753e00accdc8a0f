using Grpc.Core.Interceptors;
using System.Buffers.Binary;
using Vigil.Seams;
using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Engine;

/// <summary>
/// The network between processes: links that can be blocked, connections that can be broken, and the servers.
/// </summary>
internal sealed class SimNetwork
{
    private readonly Dictionary<(string From, string To), Link> _links = [];
    private readonly SortedDictionary<string, SimServer> _servers = new(StringComparer.Ordinal);
    private readonly List<Connection> _connections = [];
    private readonly Scheduler _scheduler;
    private readonly SimProcess _process;
    private readonly SimProcess _nobody;
    private readonly HashSet<Link> _blockedByTest = [];
    private readonly HashSet<string> _poweredOff = new(StringComparer.Ordinal);

    /// <summary>Contains a link once for each fault that blocks it.</summary>
    private readonly LinkedList<Link> _blockedByFaults = [];

    /// <summary>The table of connections, as <see cref="Footprint.Resource"/>.</summary>
    private readonly int _table;

    /// <summary>Null until the first write to a stream.</summary>
    private bool? _suspendsWrites;

    /// <summary>Creates a network without faults.</summary>
    public SimNetwork(Scheduler scheduler, LinkOptions options)
    {
        _scheduler = scheduler;
        _process = scheduler.NewProcess("network");
        _nobody = scheduler.NewProcess("nobody");
        _table = NewObject();
        Options = options;
    }

    /// <summary>The behavior of every link without faults. Set only before the first connection.</summary>
    public LinkOptions Options { get; set; }

    /// <summary>
    /// Whether a service that uses a call after its client has left gets a cancellation. Otherwise, it gets the
    /// exceptions of ASP.NET Core, which fail the execution unless the service handles them.
    /// </summary>
    public bool CancelsAbortedCalls { get; set; }

    /// <summary>Records every message; null for no recording. Set before the first call.</summary>
    public MessageLog? Log { get; init; }

    /// <summary>Records the requests to servers, as an eavesdropper would; null for no recording.</summary>
    public Wiretap? Tap { get; set; }

    /// <summary>
    /// The machines that forward TCP connections to gRPC connections of this network. Latency applies only to the gRPC
    /// connections.
    /// </summary>
    public HashSet<string> Forwarders => field ??= new(StringComparer.Ordinal);

    /// <summary>Called with each new gRPC call, before its first frame; null for no callback.</summary>
    public Action<Exchange>? OnCall { get; set; }

    /// <summary>Returns the interceptor for a call that reaches a server. Null, also as a result, for none.</summary>
    public Func<SimProcess, Exchange, Interceptor?>? Intercept { get; set; }

    /// <summary>Called with each call on a refused connection, and the server's name; null for no callback.</summary>
    public Action<Exchange, string>? OnRefusedCall { get; set; }

    /// <summary>
    /// Whether there is a connection on which nothing gets through, and which will be given up unless that ends.
    /// </summary>
    internal bool IsGivingUp => _connections.Exists(connection => connection is { IsBroken: false, IsBlocked: true });

    internal ChoiceStream Choices => _scheduler.Choices;

    internal SimClock Clock => _process.Clock;

    /// <summary>
    /// Makes a server reachable under the name of its process. Replaces an earlier server of that name.
    /// </summary>
    public void Listen(SimServer server)
    {
        Touch(_table);
        _servers[server.Process.Name] = server;
    }

    /// <summary>
    /// Returns an invoker for calls from <paramref name="client"/> to the server of process
    /// <paramref name="serverName"/>.
    /// </summary>
    /// <remarks>It connects at the first call, and again at the first call after the connection broke.</remarks>
    public SimCallInvoker Connect(SimProcess client, string serverName, FlowControl? flow = null) =>
        new(this, client, serverName, flow);

    /// <summary>
    /// Blocks or unblocks one direction. Its connections break if it stays blocked for the keep-alive timeout.
    /// </summary>
    /// <remarks>This is the test's own block. It is independent of those from <see cref="AddBlock"/>.</remarks>
    public void SetBlocked(string from, string to, bool isBlocked)
    {
        var link = LinkBetween(from, to);
        if (isBlocked)
        {
            _blockedByTest.Add(link);
        }
        else
        {
            _blockedByTest.Remove(link);
        }

        UpdateBlocked(link);
    }

    /// <summary>Blocks one direction for a fault. The link opens when no fault and no test blocks it.</summary>
    /// <returns>An action that removes this block, unless <see cref="Heal"/> already has.</returns>
    public Action AddBlock(string from, string to)
    {
        var link = LinkBetween(from, to);
        var block = _blockedByFaults.AddLast(link);
        UpdateBlocked(link);
        return () =>
        {
            block.List?.Remove(block);
            UpdateBlocked(link);
        };
    }

    /// <summary>Refuses new connections from a client to a server.</summary>
    /// <returns>An action that ends this refusal.</returns>
    public Action AddRefusal(string client, string server)
    {
        var link = LinkBetween(client, server);
        Touch(_table);
        link.Refusals++;
        return () =>
        {
            Touch(_table);
            link.Refusals--;
        };
    }

    /// <summary>Switches a machine on or off. The links to a machine without power are blocked.</summary>
    /// <returns>Whether that is a change.</returns>
    public bool SetPowered(string machine, bool isPowered)
    {
        var isChange = isPowered ? _poweredOff.Remove(machine) : _poweredOff.Add(machine);
        if (isChange)
        {
            SortedLinks().FindAll(link => link.To == machine).ForEach(UpdateBlocked);
        }

        return isChange;
    }

    /// <summary>Adds latency to one direction; zero removes it.</summary>
    public void SetExtraLatency(string from, string to, TimeSpan extra)
    {
        var link = LinkBetween(from, to);
        Touch(link.Resource);
        link.Extra = extra;
    }

    /// <summary>
    /// Pauses a process. It does not answer pings, so its connections break after the keep-alive timeout.
    /// </summary>
    public void Pause(SimProcess process)
    {
        process.Pause();
        foreach (var connection in _connections)
        {
            if (connection.Server == process || connection.Client == process)
            {
                WatchForTimeout(connection);
            }
        }
    }

    /// <summary>Removes all blocks, both the test's and those of faults.</summary>
    public void Heal()
    {
        _blockedByFaults.Clear();
        foreach (var link in SortedLinks())
        {
            SetBlocked(link.From, link.To, isBlocked: false);
        }
    }

    /// <summary>
    /// Breaks every connection between two processes, at both ends at once. Messages in flight are lost.
    /// </summary>
    public void Reset(string client, string server)
    {
        BreakWhere(c => c.Client.Name == client && c.Server.Name == server, "Connection reset by peer.");
        _links.GetValueOrDefault((client, server))?.OnReset?.Invoke();
    }

    /// <summary>
    /// Makes the open connections between two processes half-open: nothing arrives anymore, and neither end is told.
    /// New connections work.
    /// </summary>
    public void Strand(string client, string server)
    {
        Touch(_table);
        foreach (var connection in _connections.Where(one => one.Client.Name == client && one.Server.Name == server))
        {
            connection.Strand();
            WatchForTimeout(connection);
        }

        LinkBetween(client, server).OnStranded?.Invoke();
        LinkBetween(server, client).OnStranded?.Invoke();
    }

    /// <summary>Notifies the network that a process was killed.</summary>
    /// <param name="process">The process.</param>
    /// <param name="isSilent">
    /// False when its machine stays up and resets its connections; true when no connection is reset, and the peers
    /// find out by their keep-alive timeouts.
    /// </param>
    public void Killed(SimProcess process, bool isSilent)
    {
        if (!isSilent)
        {
            BreakWhere(c => c.Server == process || c.Client == process, "Connection reset: the process ended.");
            return;
        }

        foreach (var connection in _connections)
        {
            if (connection.Server == process || connection.Client == process)
            {
                WatchForTimeout(connection);
            }
        }
    }

    /// <summary>
    /// Creates a lane for the messages in flight in one direction of a stream, which touches nothing else.
    /// </summary>
    internal Lane NewLane(string name) => _scheduler.NewLane(_process, name, _scheduler.Causality.NewObject());

    /// <summary>Completes a write to a stream. Even with room in its window, a real write can complete later.</summary>
    /// <remarks>
    /// One choice decides for the whole execution, because the scheduler can still resume each writer first.
    /// </remarks>
    internal async Task SuspendAsync()
    {
        if (_scheduler.IsRunningStep && !Choices.IsFrozen
            && (_suspendsWrites ??= Choices.Next(ChoiceKind.Latency, "net.suspension", 2) == 1))
        {
            await Task.Yield();
        }
    }

    internal int NewObject() => _scheduler.Causality.NewObject();

    internal void NoteRead(int shared) => _scheduler.Touch(shared, writes: false);

    internal void Touch(int shared) => _scheduler.Touch(shared, writes: true);

    internal Link LinkBetween(string from, string to)
    {
        if (!_links.TryGetValue((from, to), out var link))
        {
            link = new Link(this, from, to) { IsBlocked = _poweredOff.Contains(to) };
            _links.Add((from, to), link);
        }

        return link;
    }

    /// <summary>Opens a connection. If no server listens there, it is refused, and calls on it fail at once.</summary>
    internal Connection Open(SimProcess client, string serverName, FlowControl? flow = null)
    {
        Touch(_table);
        _connections.RemoveAll(connection => connection.IsBroken);
        var isListening = _servers.TryGetValue(serverName, out var server) && server.Process.IsAlive
            && _links.GetValueOrDefault((client.Name, serverName)) is not { Refusals: > 0 };
        var opened = new Connection(this, client, isListening && server is not null ? server.Process : _nobody, flow);
        if (!isListening)
        {
            opened.BreakRefused(serverName);
            return opened;
        }

        _connections.Add(opened);
        if (opened.IsBlocked)
        {
            WatchForTimeout(opened);
        }

        return opened;
    }

    internal void Accept(SimProcess process, Exchange exchange)
    {
        var server = _servers[process.Name];
        Invariant.Holds(server.Process == process, "A connection must end when its server process exits.");
        exchange.Interceptor = Intercept?.Invoke(process, exchange);
        server.Accept(exchange);
    }

    /// <summary>The server that listens under a name; null if there never was one.</summary>
    internal SimServer? ServerOf(string name) => _servers.GetValueOrDefault(name);

    internal void Note(Frame frame)
    {
        var rest = frame.Payload.AsSpan();
        Choices.Note((ulong)frame.Kind + ((ulong)rest.Length << 8));
        while (rest.Length >= 8)
        {
            Choices.Note(BinaryPrimitives.ReadUInt64LittleEndian(rest));
            rest = rest[8..];
        }

        var last = 0UL;
        foreach (var b in rest)
        {
            last = (last << 8) | b;
        }

        Choices.Note(last);
    }

    private List<Link> SortedLinks() => [.. _links.Values.OrderBy(static link => (link.From, link.To))];

    private void UpdateBlocked(Link link)
    {
        var isBlocked =
            _blockedByTest.Contains(link) || _blockedByFaults.Contains(link) || _poweredOff.Contains(link.To);
        if (link.IsBlocked == isBlocked)
        {
            return;
        }

        Touch(link.Resource);
        link.IsBlocked = isBlocked;
        (isBlocked ? link.OnBlocked : link.OnUnblocked)?.Invoke();
        foreach (var connection in _connections.ToArray())
        {
            if (connection.Up == link || connection.Down == link)
            {
                if (isBlocked)
                {
                    WatchForTimeout(connection);
                }
                else
                {
                    connection.Resume();
                }
            }
        }
    }

    private void BreakWhere(Func<Connection, bool> matches, string why)
    {
        Touch(_table);
        foreach (var connection in _connections.ToArray())
        {
            if (matches(connection))
            {
                connection.Break(why);
            }
        }

        _connections.RemoveAll(connection => connection.IsBroken);
    }

    private void WatchForTimeout(Connection connection)
    {
        Clock.CreateTimer(
            static state =>
            {
                var connection = (Connection)(state ?? throw new InvalidOperationException());
                if (connection.IsBlocked)
                {
                    connection.BreakSilent();
                }
            },
            connection,
            Options.KeepAliveTimeout,
            Timeout.InfiniteTimeSpan);
    }
}
