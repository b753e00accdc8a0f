using System.Buffers.Binary;
using System.Net.Sockets;

namespace Vigil.Interop.Fuzz.Wire;

/// <summary>A connection to a server, for several calls or for arbitrary bytes.</summary>
internal sealed class Connection : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _timeout = new(Timeout);
    private readonly TcpClient _client = new() { NoDelay = true, LingerState = new LingerOption(true, 0) };

    private NetworkStream? _stream;

    private NetworkStream Stream => _stream ?? throw new InvalidOperationException("It is not open.");

    public static async Task<Connection> OpenAsync(int port)
    {
        var connection = new Connection();
        try
        {
            await connection._client.ConnectAsync("127.0.0.1", port, connection._timeout.Token);
            connection._stream = connection._client.GetStream();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Sends calls, and waits for those that end by themselves.</summary>
    /// <param name="calls">The bytes of each call; the first uses stream 1, the next stream 3, and so on.</param>
    /// <param name="isWaitedFor">Whether to wait for each call.</param>
    public async Task<Outcome[]> CallAsync(IReadOnlyList<byte[]> calls, IReadOnlyList<bool> isWaitedFor)
    {
        var outcomes = new Outcome[calls.Count];
        var isOver = new bool[calls.Count];
        Array.Fill(outcomes, Outcome.Left);
        var waiting = isWaitedFor.Count(isWaited => isWaited);
        try
        {
            await Stream.WriteAsync(
                (byte[])[.. Frames.Opening, .. calls.SelectMany(static call => call)], _timeout.Token);
            while (waiting > 0)
            {
                var (type, flags, stream, payload) = await ReadAsync();
                var isEnd = type == Frames.ResetStream || (type is Frames.Headers or Frames.Data && (flags & 1) != 0);
                var place = (stream - 1) / 2;
                if (type == Frames.Settings && (flags & 1) == 0)
                {
                    await Stream.WriteAsync(Frames.Frame(Frames.Settings, Frames.Ack, 0, []), _timeout.Token);
                }
                else if (type == Frames.Ping && (flags & 1) == 0)
                {
                    await Stream.WriteAsync(Frames.Frame(Frames.Ping, Frames.Ack, 0, payload), _timeout.Token);
                }
                else if (type == Frames.GoAway)
                {
                    break;
                }
                else if (isEnd && stream > 0 && place < isOver.Length && !isOver[place])
                {
                    isOver[place] = true;
                    outcomes[place] = type == Frames.ResetStream ? Outcome.Reset : Outcome.Ended;
                    waiting -= isWaitedFor[place] ? 1 : 0;
                }
            }

            if (waiting > 0)
            {
                Close(outcomes, isOver);
            }
        }
        catch (IOException)
        {
            Close(outcomes, isOver);
        }
        catch (OperationCanceledException)
        {
            // Calls that have not ended keep their initial outcome.
        }

        return outcomes;
    }

    /// <summary>Sends bytes, closes the sending side, and reads until the server closes the connection.</summary>
    public async Task<Outcome> SendAsync(byte[] bytes)
    {
        try
        {
            await Stream.WriteAsync(bytes, _timeout.Token);
            _client.Client.Shutdown(SocketShutdown.Send);
            var buffer = new byte[4096];
            while (await Stream.ReadAsync(buffer, _timeout.Token) > 0)
            {
                // Any response is acceptable, as long as the connection ends.
            }

            return Outcome.Closed;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return Outcome.Closed;
        }
        catch (OperationCanceledException)
        {
            return Outcome.Left;
        }
    }

    public void Dispose()
    {
        _client.Dispose();
        _timeout.Dispose();
    }

    private static void Close(Outcome[] outcomes, bool[] isOver)
    {
        for (var i = 0; i < outcomes.Length; i++)
        {
            outcomes[i] = isOver[i] ? outcomes[i] : Outcome.Closed;
        }
    }

    private async Task<(byte Type, byte Flags, int Stream, byte[] Payload)> ReadAsync()
    {
        var head = new byte[Frames.HeaderBytes];
        await Stream.ReadExactlyAsync(head, _timeout.Token);
        var payload = new byte[(head[0] << 16) | (head[1] << 8) | head[2]];
        await Stream.ReadExactlyAsync(payload, _timeout.Token);
        return (head[3], head[4], BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(5)) & int.MaxValue, payload);
    }
}
