using System.Net;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>A fault of what a socket sends.</summary>
/// <param name="First">The number of bytes that arrive at once.</param>
/// <param name="Late">The delay of the others; null when the connection is reset instead.</param>
internal sealed record SocketFault(int First, TimeSpan? Late);

/// <summary>A TCP socket as Linux has it. Within a machine, what is sent is at the other end at once.</summary>
/// <remarks>No call blocks. Called only by the thread that has the turn.</remarks>
/// <param name="process">The process that has it; null outside any.</param>
internal sealed class SimSocket(SimProcess? process)
{
    /// <summary>The most that Linux lets buffers grow to.</summary>
    public const int MaxCapacity = 4 << 20;

    private const string Resets = "resets the connection on";

    private readonly Queue<byte[]> _received = new();
    private int _offset;
    private int _buffered;
    private int _inFlight;

    /// <summary>The number of buffered bytes that have arrived; all of them unless a fault holds some back.</summary>
    private int? _arrived;

    private bool _hasPeerFinished;
    private bool _hasStoppedReading;
    private bool _hasStoppedWriting;
    private bool _isReset;
    private bool _isClosed;

    /// <summary>The process that has it; null outside any.</summary>
    public SimProcess? Process => process;

    /// <summary>The name of its machine.</summary>
    public string Host => process?.Name ?? "";

    /// <summary>Carries what it sends to another machine; null within one.</summary>
    public Wire? Wire { get; set; }

    /// <summary>Whether it waits for another machine to accept its connection.</summary>
    public bool IsConnecting { get; set; }

    /// <summary>Whether it answers what arrives with a reset.</summary>
    public bool IsGone => _isClosed || _isReset || (_hasStoppedReading && _hasStoppedWriting);

    /// <summary>Its own address; null before it is bound or connected.</summary>
    public IPEndPoint? Local { get; set; }

    /// <summary>The other end of its connection; null for none.</summary>
    public SimSocket? Peer { get; private set; }

    /// <summary>The connections that wait to be accepted; null unless it listens.</summary>
    public Queue<SimSocket>? Backlog { get; set; }

    /// <summary>Whether a socket of IPv6 also takes connections of IPv4.</summary>
    public bool IsDualMode { get; set; }

    /// <summary>Whether closing it resets its connection.</summary>
    public bool ResetsOnClose { get; set; }

    /// <summary>The sizes of its buffers; null for one that was not set, and so grows as needed.</summary>
    public (int? Send, int? Receive) Buffers { get; set; }

    /// <summary>Its options for keep-alive probes.</summary>
    public KeepAliveOptions KeepAlive { get; set; } = new();

    /// <summary>The error that the next call reports.</summary>
    public Errno Error { get; set; }

    /// <summary>Called when a call that would have blocked may complete now; null for no callback.</summary>
    public Action? OnChange { get; set; }

    /// <summary>The number of bytes that can be read.</summary>
    public int Available => _arrived ?? _buffered;

    /// <summary>Whether reading or accepting would not block.</summary>
    public bool IsReadable =>
        Backlog is { } waiting ? waiting.Count > 0 : !IsConnecting && (Available > 0 || IsAtEnd || Peer is null);

    /// <summary>Whether sending would not block.</summary>
    public bool IsWritable => Backlog is null && !IsConnecting && (Peer is null || _isReset || Room > 0);

    /// <summary>The number of bytes that the other end can send before this one reads.</summary>
    private int Capacity => (Peer?.Buffers.Send + Buffers.Receive) ?? MaxCapacity;

    /// <summary>The number of bytes that it can send now.</summary>
    private int Room => Peer is { } peer ? peer.Capacity - peer._buffered - _inFlight : 0;

    private bool IsAtEnd => _isReset || _hasStoppedReading || (_hasPeerFinished && _buffered == 0);

    /// <summary>Connects two sockets.</summary>
    public static void Connect(SimSocket one, SimSocket other) => (one.Peer, other.Peer) = (other, one);

    /// <summary>Returns the pending error, which is reported only once.</summary>
    public Errno TakeError()
    {
        (var error, Error) = (Error, Errno.Success);
        return error;
    }

    /// <summary>Sends as many bytes as fit.</summary>
    /// <param name="bytes">The data.</param>
    /// <param name="splits">Splits data for another machine; null to keep the data whole.</param>
    /// <param name="sent">The number of bytes that fit.</param>
    public Errno Send(ReadOnlySpan<byte> bytes, TcpSplits? splits, out int sent)
    {
        sent = 0;
        if (Error != Errno.Success)
        {
            return TakeError();
        }

        if (Peer is not { } peer || _isReset || _hasStoppedWriting)
        {
            return Errno.BrokenPipe;
        }

        if (!IsWritable)
        {
            return Errno.WouldBlock;
        }

        sent = Math.Min(bytes.Length, Room);
        if (bytes[..sent].ToArray() is [_, ..] part)
        {
            _inFlight += sent;
            if (Wire is null)
            {
                peer.Take(this, part);
            }
            else
            {
                Wire.Send(part, splits?.Choose(Wire.Link, sent) ?? 0, arrived => peer.Take(this, arrived));
            }
        }

        return Errno.Success;
    }

    /// <summary>Reads as many bytes as there are and fit; none at the end of the stream.</summary>
    public Errno Receive(Span<byte> buffer, bool peeks, out int received)
    {
        received = Math.Min(buffer.Length, Available);
        if (Available == 0)
        {
            return Error != Errno.Success && !_hasPeerFinished ? TakeError()
                : Peer is null ? Errno.NotConnected
                : IsAtEnd ? Errno.Success
                : Errno.WouldBlock;
        }

        var (copied, offset) = (0, _offset);
        foreach (var part in _received)
        {
            var length = Math.Min(part.Length - offset, received - copied);
            part.AsSpan(offset, length).CopyTo(buffer[copied..]);
            (copied, offset) = (copied + length, 0);
            if (copied == received)
            {
                break;
            }
        }

        if (!peeks)
        {
            Remove(received);
        }

        return Errno.Success;
    }

    /// <summary>Holds back what it will receive, except for some first bytes, until <see cref="Release"/>.</summary>
    public void Hold(int first) => _arrived = _buffered + first;

    /// <summary>Lets the bytes arrive that were held back.</summary>
    public void Release()
    {
        _arrived = null;
        OnChange?.Invoke();
    }

    /// <summary>Ends reading, writing or both.</summary>
    public Errno Shutdown(bool reads, bool writes)
    {
        if (Peer is not { } peer || _isReset)
        {
            return Errno.NotConnected;
        }

        var verb = writes && !_hasStoppedWriting ? "closes its connection on" : null;
        _hasStoppedReading |= reads;
        _hasStoppedWriting |= writes;
        OnChange?.Invoke();
        ToPeer(verb, () =>
        {
            peer._hasPeerFinished |= writes;
            peer.OnChange?.Invoke();
        });
        return Errno.Success;
    }

    /// <summary>Resets its connection at both ends.</summary>
    public void Reset()
    {
        Abort(Errno.ConnectionReset);
        ToPeer(Resets, () => Peer?.Abort(Errno.ConnectionReset));
    }

    /// <summary>Closes it. Unread bytes and connections that were not accepted cause resets.</summary>
    public void Close()
    {
        (_isClosed, OnChange) = (true, null);
        if (!_isReset && (ResetsOnClose || _buffered > 0))
        {
            Reset();
        }

        Shutdown(reads: true, writes: true);
        while (Backlog?.TryDequeue(out var waiting) == true)
        {
            waiting.Reset();
        }
    }

    /// <summary>Forgets it, as a machine does that loses its power: the other end learns that when it sends.</summary>
    public void Vanish()
    {
        (_isClosed, _isReset, OnChange) = (true, true, null);
        Remove(_buffered);
        while (Backlog?.TryDequeue(out var waiting) == true)
        {
            waiting.Vanish();
        }
    }

    /// <summary>Ends its connection at this end.</summary>
    public void Abort(Errno error)
    {
        IsConnecting = false;
        if (!_isReset)
        {
            (_isReset, Error) = (true, _hasPeerFinished ? Errno.BrokenPipe : error);
            OnChange?.Invoke();
        }
    }

    private void ToPeer(string? verb, Action arrive)
    {
        if (Wire is null)
        {
            arrive();
        }
        else
        {
            Wire.Send(arrive, verb);
        }
    }

    private void Take(SimSocket sender, byte[] part)
    {
        sender._inFlight -= part.Length;
        if (IsGone)
        {
            // Only the sender's next call notices the reset.
            ToPeer(Resets, () => sender.Abort(Errno.ConnectionReset));
            return;
        }

        _received.Enqueue(part);
        _buffered += part.Length;
        OnChange?.Invoke();
    }

    private void Remove(int count)
    {
        var wasFull = Peer is { Room: <= 0 };
        (_buffered, _arrived, _offset) = (_buffered - count, _arrived - count, _offset + count);
        while (_received.TryPeek(out var part) && _offset >= part.Length)
        {
            _offset -= _received.Dequeue().Length;
        }

        if (wasFull)
        {
            Peer?.OnChange?.Invoke();
        }
    }
}
