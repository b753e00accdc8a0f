using System.Net;

namespace Vigil.Sim.Control.Sockets;

/// <summary>A fault of what a socket sends.</summary>
/// <param name="First">The number of bytes that arrive at once.</param>
/// <param name="Late">The delay of the others; null when the connection is reset instead.</param>
internal sealed record SocketFault(int First, TimeSpan? Late);

/// <summary>A TCP socket on the loopback address, as Linux has it: what is sent is at the other end at once.</summary>
/// <remarks>No call blocks. Called only by the thread that has the turn.</remarks>
internal sealed class SimSocket
{
    /// <summary>The most that Linux lets buffers grow to.</summary>
    public const int MaxCapacity = 4 << 20;

    private readonly Queue<byte[]> _received = new();
    private int _offset;
    private int _buffered;

    /// <summary>The number of buffered bytes that have arrived; all of them unless a fault holds some back.</summary>
    private int? _arrived;

    private bool _hasPeerFinished;
    private bool _hasStoppedReading;
    private bool _hasStoppedWriting;
    private bool _isReset;
    private bool _isClosed;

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

    /// <summary>The error that the next call reports.</summary>
    public Errno Error { get; set; }

    /// <summary>Called when a call that would have blocked may complete now; null for no callback.</summary>
    public Action? OnChange { get; set; }

    /// <summary>The number of bytes that can be read.</summary>
    public int Available => _arrived ?? _buffered;

    /// <summary>Whether reading or accepting would not block.</summary>
    public bool IsReadable => Backlog is { } waiting ? waiting.Count > 0 : Available > 0 || IsAtEnd || Peer is null;

    /// <summary>Whether sending would not block.</summary>
    public bool IsWritable => Backlog is null && (Peer is null || _isReset || Peer._buffered < Peer.Capacity);

    /// <summary>The number of bytes that the other end can send before this one reads.</summary>
    private int Capacity => (Peer?.Buffers.Send + Buffers.Receive) ?? MaxCapacity;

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
    public Errno Send(ReadOnlySpan<byte> bytes, out int sent)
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

        sent = Math.Min(bytes.Length, peer.Capacity - peer._buffered);
        if (sent > 0 && peer is { _hasStoppedReading: true, _hasStoppedWriting: true } or { _isClosed: true })
        {
            // The other end answers with a reset, which only the next call notices.
            Abort(Errno.BrokenPipe);
        }
        else if (sent > 0)
        {
            peer._received.Enqueue(bytes[..sent].ToArray());
            peer._buffered += sent;
            peer.OnChange?.Invoke();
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

        _hasStoppedReading |= reads;
        _hasStoppedWriting |= writes;
        peer._hasPeerFinished |= writes;
        OnChange?.Invoke();
        peer.OnChange?.Invoke();
        return Errno.Success;
    }

    /// <summary>Resets its connection at both ends.</summary>
    public void Reset()
    {
        Abort(Errno.ConnectionReset);
        Peer?.Abort(Errno.ConnectionReset);
    }

    /// <summary>Closes it. Unread bytes and connections that were not accepted cause resets.</summary>
    public void Close()
    {
        (_isClosed, OnChange) = (true, null);
        if (ResetsOnClose || _buffered > 0)
        {
            Reset();
        }

        Shutdown(reads: true, writes: true);
        while (Backlog?.TryDequeue(out var waiting) == true)
        {
            waiting.Reset();
        }
    }

    private void Abort(Errno error)
    {
        if (!_isReset)
        {
            (_isReset, Error) = (true, _hasPeerFinished ? Errno.BrokenPipe : error);
            OnChange?.Invoke();
        }
    }

    private void Remove(int count)
    {
        var wasFull = _buffered >= Capacity;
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
