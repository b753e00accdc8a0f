using System.Net;
using System.Net.Sockets;
using Vigil.Sim.Engine;
using static Vigil.Sim.RaceFinder.SocketInternals;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Answers the native calls of .NET's sockets from a <see cref="TcpNetwork"/>. Everything above them, from
/// <see cref="Socket"/> to Kestrel, runs as it is; each event of a socket is a work item of the pool.
/// </summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal sealed unsafe class SocketCalls(ThreadScheduler scheduler, FaultInjector faults)
{
    /// <summary>The least that Linux allows.</summary>
    private const int MinBuffer = 2304;

    private readonly Dictionary<nint, SimSocket> _sockets = [];

    /// <summary>Also those whose numbers the system has given out again, after the garbage collector.</summary>
    private readonly List<SimSocket> _open = [];

    /// <summary>The sockets that are not for TCP, with their descriptions.</summary>
    private readonly Dictionary<nint, string> _others = [];

    /// <summary>The queues of operations of the sockets that .NET keeps until they are closed.</summary>
    private readonly List<object?> _registered = [];

    /// <summary>The addresses and ports.</summary>
    public TcpNetwork Network { get; } = new();

    private SimProcess? Process => scheduler.Scheduler.Current?.Process;

    /// <summary>Closes the sockets of a process that has been killed.</summary>
    /// <param name="process">The process.</param>
    /// <param name="isSilent">True if the other ends are not told.</param>
    public void Killed(SimProcess process, bool isSilent)
    {
        foreach (var socket in _open.FindAll(one => one.Process == process))
        {
            if (isSilent)
            {
                socket.Vanish();
            }

            Close(socket);
        }

        if (isSilent)
        {
            Network.ForgetConnectionsOf(process.Name);
        }
    }

    /// <summary>After the execution, closes what is still open: it would keep whole applications in memory.</summary>
    public void CloseAll() => _registered.ForEach(SocketInternals.Close);

    /// <summary>Answers a call; null leaves it to the system.</summary>
    /// <param name="me">The thread that has the turn.</param>
    /// <param name="name">One of <see cref="HookedMethods.SocketCalls"/>.</param>
    /// <param name="a">The first argument, which is the socket in most calls.</param>
    /// <param name="b">The second.</param>
    /// <param name="c">The third.</param>
    /// <param name="d">The fourth.</param>
    /// <param name="e">The fifth.</param>
    public Errno? Call(ControlledThread me, string name, nint a, nint b, nint c, nint d, nint e)
    {
        scheduler.Footprints.TouchAnything();
        if (name is "Send" or "SendMessage" && _sockets.GetValueOrDefault(a)?.Wire is { } wire)
        {
            var data = name == "Send" ? new Span<byte>((void*)b, (int)c) : ((Message*)b)->FirstPart;
            scheduler.Machines?.Triggers.BeforeSend(me, wire.Link.To, data);
        }

        return name switch
        {
            "Socket" => Open((AddressFamily)a, (SocketType)b, (ProtocolType)c, (nint*)d),
            "Close" when _others.Remove(a) => null,
            "Bind" or "Connect" or "SendMessage" when _others.TryGetValue(a, out var other) => Refuse(other),
            "Bind" => Network.Bind(Find(a), Read(c, d)),
            "Listen" => Listen(Find(a)),
            "Connect" => Connect(Find(a), Read(b, c)),
            "Poll" => Poll(me, (Polled*)a, (int)b, (int)c, (int*)d),
            "TryChangeSocketEventRegistration" => Register(b, e),
            "Connectx" or "SendFile" or "Select" => throw scheduler.Refuse($"uses the socket function {name}"),

            // Pipes come here too, and sockets of earlier executions, which the system knows as not connected.
            _ => _sockets.TryGetValue(a, out var socket) ? Call(name, socket, a, b, c, d, e) : null,
        };
    }

    private Errno? Call(string name, SimSocket socket, nint a, nint b, nint c, nint d, nint e)
    {
        switch (name)
        {
            case "Accept":
                return Accept(socket, b, c, (nint*)d);
            case "Send":
                return Send(socket, new Span<byte>((void*)b, (int)c), out *(int*)e);
            case "SendMessage":
                return Send(socket, (Message*)b, out *(long*)d);
            case "Receive":
                return socket.Receive(new Span<byte>((void*)b, (int)c), Peeks(d), out *(int*)e);
            case "ReceiveMessage":
                return Receive(socket, (Message*)b, Peeks(c), out *(long*)d);
            case "Shutdown":
                var how = (SocketShutdown)b;
                return socket.Shutdown(reads: how != SocketShutdown.Send, writes: how != SocketShutdown.Receive);
            case "GetSockName":
                return socket.Local is { } local ? Write(local, b, c) : null;
            case "GetPeerName":
                return TcpNetwork.RemoteOf(socket) is { } remote ? Write(remote, b, c) : null;
            case "GetBytesAvailable":
                *(int*)b = socket.Available;
                return Errno.Success;
            case "GetSocketErrorOption":
                *(Errno*)b = socket.TakeError();
                return Errno.Success;
            case "SetLingerOption":
                socket.ResetsOnClose = new Span<int>((void*)b, 2) is [not 0, 0];
                return null;
            case "SetSockOpt" when e == sizeof(int):
                SetOption(socket, (SocketOptionLevel)b, (SocketOptionName)c, *(int*)d);
                return null;
            case "SetSockOpt":
                return null;
            case "Disconnect":
                socket.Reset();
                return Errno.Success;
            case "Close":
                Close(socket);
                _sockets.Remove(a);
                return null;
            default:
                throw new InvalidOperationException($"{name} is not a hooked socket function.");
        }
    }

    /// <remarks>The system also gets each option, and rejects the invalid values.</remarks>
    private static void SetOption(SimSocket socket, SocketOptionLevel level, SocketOptionName name, int value)
    {
        // Linux doubles the sizes.
        var size = (int)Math.Clamp(2L * value, MinBuffer, SimSocket.MaxCapacity);
        socket.Buffers = (level, name) switch
        {
            (SocketOptionLevel.Socket, SocketOptionName.SendBuffer) => socket.Buffers with { Send = size },
            (SocketOptionLevel.Socket, SocketOptionName.ReceiveBuffer) => socket.Buffers with { Receive = size },
            _ => socket.Buffers,
        };

        var probes = socket.KeepAlive;
        socket.KeepAlive = (level, name, value) switch
        {
            (SocketOptionLevel.Socket, SocketOptionName.KeepAlive, _) => probes with { IsOn = value != 0 },
            (not SocketOptionLevel.Tcp, _, _) or (_, _, <= 0) => probes,
            (_, SocketOptionName.TcpKeepAliveTime, _) => probes with { IdleSeconds = value },
            (_, SocketOptionName.TcpKeepAliveInterval, _) => probes with { IntervalSeconds = value },
            (_, SocketOptionName.TcpKeepAliveRetryCount, _) => probes with { MaxProbes = value },
            _ => probes,
        };
        socket.Wire?.Probes.Start();
    }

    private static bool Peeks(nint flags) => ((SocketFlags)flags).HasFlag(SocketFlags.Peek);

    /// <summary>Services often have a use for such a socket that they can do without, such as metrics.</summary>
    private Errno Refuse(string socket)
    {
        if (scheduler.Machines is null)
        {
            throw scheduler.Refuse($"uses {socket}");
        }

        ControlledThreads.Note($"{socket}, which fails on a simulated machine");
        return Errno.FamilyNotSupported;
    }

    private SimSocket Add(nint handle, SimSocket socket)
    {
        _others.Remove(handle);
        _open.Add(socket);
        return _sockets[handle] = socket;
    }

    private void Close(SimSocket socket)
    {
        _open.Remove(socket);
        Network.Close(socket);
    }

    private SimSocket Find(nint handle)
    {
        if (!_sockets.TryGetValue(handle, out var socket))
        {
            socket = Add(handle, new SimSocket(Process));
        }

        socket.IsDualMode = IsDualMode(handle);
        return socket;
    }

    private Errno Open(AddressFamily family, SocketType type, ProtocolType protocol, nint* handle)
    {
        var result = Create(family, type, protocol, handle);
        if (result != Errno.Success)
        {
            return result;
        }

        // .NET opens other sockets only to learn what the system supports, so they are refused when they are used.
        _sockets.Remove(*handle);
        _others.Remove(*handle);
        if (type == SocketType.Stream && family is AddressFamily.InterNetwork or AddressFamily.InterNetworkV6)
        {
            Add(*handle, new SimSocket(Process));
        }
        else
        {
            _others.Add(
                *handle, family == AddressFamily.Unix ? "a Unix domain socket or a named pipe" : $"a {type} socket");
        }

        return result;
    }

    private Errno Listen(SimSocket socket)
    {
        if (socket.Local is null)
        {
            Network.Bind(socket, new IPEndPoint(socket.IsDualMode ? IPAddress.IPv6Any : IPAddress.Any, 0));
        }

        return Network.Listen(socket);
    }

    private Errno Connect(SimSocket socket, IPEndPoint to)
    {
        if (!TcpNetwork.IsOwn(to.Address) && Network.HostOf(to.Address) is null)
        {
            throw scheduler.Refuse($"connects to {to}, which is not the loopback address");
        }

        if (socket.Peer is not null)
        {
            return Errno.IsConnected;
        }

        if (!Network.Connect(socket, to))
        {
            ControlledThreads.Note("connections to ports on which the test itself does not listen are refused");
            socket.Error = Errno.ConnectionRefused;
        }

        return Errno.InProgress;
    }

    private Errno Accept(SimSocket listener, nint address, nint length, nint* handle)
    {
        if (listener is not { Backlog: { } backlog, Local: { } local })
        {
            return Errno.Invalid;
        }

        if (backlog.Count == 0)
        {
            return Errno.WouldBlock;
        }

        var result = Create(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp, handle);
        return result != Errno.Success
            ? result
            : Write(TcpNetwork.RemoteOf(Add(*handle, backlog.Dequeue())) ?? local, address, length);
    }

    private Errno? Register(nint handle, nint number)
    {
        if (!_sockets.TryGetValue(handle, out var socket))
        {
            return null;
        }

        _registered.Add(ContextOf(number));
        var events = new SocketEvents(EventsOf(_registered[^1]), scheduler.Pool, socket.Process);
        socket.OnChange = events.Raise;
        if (socket.IsReadable || socket.IsWritable)
        {
            events.Raise();
        }

        return Errno.Success;
    }

    private Errno Send(SimSocket socket, Message* message, out long sent)
    {
        var result = Send(socket, Join(message->Parts, message->PartCount), out var count);
        sent = count;
        return result;
    }

    private Errno Send(SimSocket socket, Span<byte> bytes, out int sent)
    {
        if (socket is { Peer: { } peer, IsWritable: true } && bytes.Length > 0 && !scheduler.IsOver
            && faults.BeforeSend($"from port {socket.Local?.Port} to {peer.Local?.Port}", bytes.Length) is { } fault)
        {
            if (fault.Late is not { } late)
            {
                socket.Reset();
            }
            else
            {
                peer.Hold(fault.First);
                scheduler.Scheduler.Current?.Process.Clock.CreateTimer(
                    _ => ControlledThread.RunInside(peer.Release), null, late, Timeout.InfiniteTimeSpan);
            }
        }

        return socket.Send(bytes, scheduler.IsOver ? null : Network.Splits, out sent);
    }

    private static Errno Receive(SimSocket socket, Message* message, bool peeks, out long received)
    {
        var parts = new Span<Part>(message->Parts, message->PartCount).ToArray();
        var all = new byte[Math.Min(parts.Sum(static part => (long)part.Length), socket.Available)];
        var result = socket.Receive(all, peeks, out var count);
        var left = all.AsSpan(0, count);
        foreach (var part in parts)
        {
            var length = Math.Min(part.Bytes.Length, left.Length);
            left[..length].CopyTo(part.Bytes);
            left = left[length..];
        }

        (message->AddressLength, message->ControlLength, message->Flags, received) = (0, 0, SocketFlags.None, count);
        return result;
    }

    private Errno? Poll(ControlledThread me, Polled* polled, int count, int milliseconds, int* ready)
    {
        if (Enumerable.Range(0, count).Any(i => !_sockets.ContainsKey(polled[i].Socket)))
        {
            return null;
        }

        if (!IsReady() && milliseconds != 0)
        {
            scheduler.Wait(me, "a socket", milliseconds, IsReady);
            IsReady();
        }

        return Errno.Success;

        bool IsReady()
        {
            *ready = 0;
            for (var i = 0; i < count; i++)
            {
                var socket = _sockets[polled[i].Socket];
                polled[i].Happened = (socket.Error == Errno.Success ? PollEvents.None : PollEvents.Error)
                    | (polled[i].Wanted & ((socket.IsReadable ? PollEvents.Read : PollEvents.None)
                        | (socket.IsWritable ? PollEvents.Write : PollEvents.None)));
                *ready += polled[i].Happened == PollEvents.None ? 0 : 1;
            }

            return *ready > 0;
        }
    }

    /// <summary>Tells .NET that a socket has changed; once for all changes until that has run.</summary>
    private sealed class SocketEvents(Action handle, PoolWork pool, SimProcess? process) : IThreadPoolWorkItem
    {
        private bool _isQueued;

        public void Raise()
        {
            if (!_isQueued)
            {
                _isQueued = true;
                pool.Enqueue(this, process);
            }
        }

        public void Execute()
        {
            _isQueued = false;
            handle();
        }
    }
}
