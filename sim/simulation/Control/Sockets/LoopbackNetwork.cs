using System.Net;
using System.Net.Sockets;

namespace Vigil.Sim.Control.Sockets;

/// <summary>The TCP ports of one execution. They are not the machine's: no other process can reach them.</summary>
internal sealed class LoopbackNetwork
{
    /// <summary>The first of the ports that are given to sockets that ask for any.</summary>
    private const int FirstFreePort = 40_001;

    private readonly List<SimSocket> _bound = [];
    private int _nextPort = FirstFreePort;

    /// <summary>Whether a host name can be looked up without asking another machine.</summary>
    public static bool IsOwnName(string name) =>
        name.Length == 0 || IPAddress.TryParse(name, out _)
        || name.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || name.Equals(Dns.GetHostName(), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether an address is this machine's on every machine.</summary>
    public static bool IsOwn(IPAddress address) => IPAddress.IsLoopback(Plain(address)) || IsAny(address);

    /// <summary>Gives a socket an address; a free port if it asks for port 0.</summary>
    public Errno Bind(SimSocket socket, IPEndPoint wanted)
    {
        if (socket.Local is not null)
        {
            return Errno.Invalid;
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

    /// <summary>Connects a socket to the one that listens at an address; false if none does.</summary>
    public bool Connect(SimSocket socket, IPEndPoint to)
    {
        var address = !IsAny(to.Address) ? to.Address
            : to.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Loopback
            : IPAddress.IPv6Loopback;
        var listener = _bound.Find(one => one.Backlog is not null && one.Local?.Port == to.Port && Takes(one, address));
        if (listener is not { Backlog: { } backlog, Local: { } local })
        {
            return false;
        }

        socket.Local = new IPEndPoint(address, socket.Local?.Port ?? FreePort());
        var accepted = new SimSocket { Local = new IPEndPoint(As(local.AddressFamily, address), to.Port) };
        accepted.Buffers = listener.Buffers;
        SimSocket.Connect(socket, accepted);
        backlog.Enqueue(accepted);
        listener.OnChange?.Invoke();
        return true;
    }

    /// <summary>Closes a socket, and frees its port.</summary>
    public void Close(SimSocket socket)
    {
        _bound.Remove(socket);
        socket.Close();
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
        one.Local is { } mine && other.Local is { } its && mine.Port == its.Port
        && (Takes(one, its.Address) || Takes(other, mine.Address));

    private int FreePort()
    {
        while (_bound.Exists(socket => socket.Local?.Port == _nextPort))
        {
            _nextPort++;
        }

        return _nextPort++;
    }
}
