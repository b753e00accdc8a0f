using System.Net;
using System.Net.Sockets;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>The addresses and TCP ports of one execution. They are not real: no other process can reach them.</summary>
internal sealed class TcpNetwork
{
    /// <summary>The first of the ports that are given to sockets that ask for any.</summary>
    private const int FirstFreePort = 40_001;

    /// <summary>How long Linux tries to connect, by default.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(127);

    private readonly List<SimSocket> _bound = [];
    private readonly List<string> _hosts = [];
    private readonly List<Wire> _wires = [];
    private int _nextPort = FirstFreePort;

    /// <summary>The links between machines; null in a test without any.</summary>
    public SimNetwork? Links { get; set; }

    /// <summary>Splits the data between machines; null to keep the data of each send whole.</summary>
    public TcpSplits? Splits { get; set; }

    /// <summary>Whether a host name can be looked up without asking another machine.</summary>
    public static bool IsOwnName(string name) =>
        name.Length == 0 || IPAddress.TryParse(name, out _)
        || name.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || name.Equals(Dns.GetHostName(), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether an address is this machine's on every machine.</summary>
    public static bool IsOwn(IPAddress address) => IPAddress.IsLoopback(Plain(address)) || IsAny(address);

    /// <summary>The address of a machine, which need not have started yet: 10.0.0.1, 10.0.0.2 and so on.</summary>
    public IPAddress AddressOf(string host)
    {
        _hosts.AddRange(_hosts.Contains(host) ? [] : [host]);
        var (high, low) = Math.DivRem(_hosts.IndexOf(host), 254);
        return new IPAddress([10, 0, (byte)high, (byte)(low + 1)]);
    }

    /// <summary>The machine that has an address; null for none.</summary>
    public string? HostOf(IPAddress address) => _hosts.Find(host => AddressOf(host).Equals(Plain(address)));

    /// <summary>Gives a socket an address; a free port if it asks for port 0.</summary>
    public Errno Bind(SimSocket socket, IPEndPoint wanted)
    {
        if (socket.Local is not null)
        {
            return Errno.Invalid;
        }

        if (Links is not null && !IsOwn(wanted.Address) && HostOf(wanted.Address) != socket.Host)
        {
            return Errno.AddressNotAvailable;
        }

        socket.Local = new IPEndPoint(wanted.Address, wanted.Port == 0 ? FreePort() : wanted.Port);
        if (_bound.Exists(other => other.Backlog is not null && Collide(socket, other)))
        {
            socket.Local = null;
            return Errno.AddressInUse;
        }

        _bound.Add(socket);
        return Errno.Success;
    }

    /// <summary>Lets a bound socket take connections.</summary>
    public Errno Listen(SimSocket socket)
    {
        if (socket.Backlog is null && _bound.Exists(other => other.Backlog is not null && Collide(socket, other)))
        {
            return Errno.AddressInUse;
        }

        socket.Backlog ??= [];
        return Errno.Success;
    }

    /// <summary>Connects a socket to the one that listens at an address; false if that is refused at once.</summary>
    public bool Connect(SimSocket socket, IPEndPoint to)
    {
        var address = !IsAny(to.Address) ? to.Address
            : to.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Loopback
            : IPAddress.IPv6Loopback;
        if (Links is { } links && HostOf(address) is { } host && host != socket.Host)
        {
            ConnectOver(links, socket, host, to);
            return true;
        }

        if (Accept(socket, socket.Host, new IPEndPoint(address, to.Port)) is null)
        {
            return false;
        }

        socket.Local = new IPEndPoint(address, socket.Local?.Port ?? FreePort());
        return true;
    }

    /// <summary>Closes a socket, and frees its port.</summary>
    public void Close(SimSocket socket)
    {
        _bound.Remove(socket);
        socket.Close();
    }

    /// <summary>Drops what the kernel of a machine still had to send, also for sockets that were closed.</summary>
    public void ForgetConnectionsOf(string host)
    {
        var lost = _wires.FindAll(wire => wire.Link.From == host);
        _wires.RemoveAll(wire => wire.Link.From == host);
        lost.ForEach(static wire => wire.StopRetransmitting());
    }

    /// <summary>The address of the other end, as a socket sees it; null if it is not connected.</summary>
    public static IPEndPoint? RemoteOf(SimSocket socket) => socket is { Local: { } mine, Peer.Local: { } its }
        ? new IPEndPoint(As(mine.AddressFamily, its.Address), its.Port)
        : null;

    private static IPAddress As(AddressFamily family, IPAddress address) =>
        family == AddressFamily.InterNetworkV6 ? address.MapToIPv6() : Plain(address);

    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private static bool IsAny(IPAddress address) =>
        Plain(address).Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static bool Takes(SimSocket socket, IPAddress address) => socket.Local?.Address is { } own
        && (Plain(own).Equals(Plain(address))
            || (IsAny(own) && (socket.IsDualMode || own.AddressFamily == Plain(address).AddressFamily)));

    private static bool Collide(SimSocket one, SimSocket other) =>
        one.Local is { } mine && other.Local is { } its && mine.Port == its.Port && one.Host == other.Host
        && (Takes(one, its.Address) || Takes(other, mine.Address));

    private void ConnectOver(SimNetwork links, SimSocket socket, string host, IPEndPoint to)
    {
        var trace = links.Log is { } log ? new ConnectionTrace(log, to.Port) : null;
        var wire = socket.Wire = new Wire(links, links.LinkBetween(socket.Host, host), socket, trace);
        _wires.Add(wire);
        socket.Local = new IPEndPoint(As(to.AddressFamily, AddressOf(socket.Host)), socket.Local?.Port ?? FreePort());
        socket.IsConnecting = true;
        var timeout = links.Clock.CreateTimer(
            _ => ControlledThread.RunInside(() => wire.Break(Errno.TimedOut)),
            null,
            ConnectTimeout,
            Timeout.InfiniteTimeSpan);
        wire.Connect(() =>
        {
            var accepted = socket.IsGone || wire.Link.Refusals > 0 ? null : Accept(socket, host, to);
            var other = accepted ?? new SimSocket(process: null);
            other.Wire = new Wire(links, links.LinkBetween(host, socket.Host), other, trace);
            _wires.Add(other.Wire);
            other.Wire.Send(Complete, verb: accepted is null ? "refuses the connection to" : null);

            void Complete()
            {
                timeout.Dispose();
                socket.IsConnecting = false;
                socket.Error = accepted is null ? Errno.ConnectionRefused : socket.Error;
                socket.OnChange?.Invoke();
            }
        });
    }

    /// <summary>Puts the other end of a new connection into the backlog of its listener; null for none.</summary>
    private SimSocket? Accept(SimSocket socket, string host, IPEndPoint to)
    {
        var listener = _bound.Find(
            one => one.Backlog is not null && one.Host == host && one.Local?.Port == to.Port && Takes(one, to.Address));
        if (listener is not { Backlog: { } backlog, Local: { } local })
        {
            return null;
        }

        var accepted = new SimSocket(listener.Process)
        {
            Local = new IPEndPoint(As(local.AddressFamily, to.Address), to.Port),
            Buffers = listener.Buffers,
            KeepAlive = listener.KeepAlive,
        };
        SimSocket.Connect(socket, accepted);
        backlog.Enqueue(accepted);
        listener.OnChange?.Invoke();
        return accepted;
    }

    private int FreePort()
    {
        while (_bound.Exists(socket => socket.Local?.Port == _nextPort))
        {
            _nextPort++;
        }

        return _nextPort++;
    }
}
