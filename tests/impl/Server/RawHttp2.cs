using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Vigil.Tests.Impl.Server;

/// <summary>
/// An HTTP/2 client that sends gRPC calls byte by byte, including ones that no client library would send.
/// </summary>
internal sealed class RawHttp2 : IDisposable
{
    public const byte Data = 0;
    public const byte Headers = 1;
    public const byte ResetStream = 3;
    public const byte Settings = 4;
    public const byte Ping = 6;
    public const byte GoAway = 7;
    public const byte WindowUpdate = 8;
    public const byte Continuation = 9;
    public const byte EndStream = 1;
    public const byte EndHeaders = 4;
    private readonly TcpClient _client;
    private readonly Stream _stream;

    /// <summary>The index of the scheme in HPACK's static table.</summary>
    private readonly byte _scheme;

    private RawHttp2(TcpClient client, Stream stream) =>
        (_client, _stream, _scheme) = (client, stream, stream is SslStream ? (byte)0x87 : (byte)0x86);

    /// <summary>Whether <see cref="ReadAsync"/> acknowledges the SETTINGS frames that it skips.</summary>
    public bool AcknowledgesSettings { get; set; } = true;

    /// <summary>Accepts any server certificate.</summary>
    public static RemoteCertificateValidationCallback AnyCertificate { get; } =
        static (_, certificate, _, _) => certificate is not null;

    public static Task<RawHttp2> ConnectAsync(Uri server, CancellationToken cancellationToken) =>
        ConnectAsync(new TcpClient(), server, cancellationToken);

    /// <summary>Connects with a configured client, and takes ownership of it.</summary>
    public static async Task<RawHttp2> ConnectAsync(TcpClient client, Uri server, CancellationToken cancellationToken)
    {
        await client.ConnectAsync(server.Host, server.Port, cancellationToken);
        Stream stream = client.GetStream();
        if (server.Scheme == Uri.UriSchemeHttps)
        {
            // Without ALPN, as old clients connect.
            var secure = new SslStream(stream);
            await secure.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = AnyCertificate },
                cancellationToken);
            stream = secure;
        }

        var raw = new RawHttp2(client, stream);
        await raw._stream.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray(), cancellationToken);
        await raw.WriteAsync(Settings, 0, 0, [], cancellationToken);
        return raw;
    }

    /// <summary>
    /// The header block of a call, followed by <paramref name="others"/>; nothing enters the dynamic table.
    /// </summary>
    public static byte[] Block(string path, params byte[][] others) =>
    [
        0x83, 0x86, .. Literal(0x04, path), .. Literal(0x01, "x"), .. Literal(0x0F, 0x10, "application/grpc"),
        .. Field("te", "trailers"), .. others.SelectMany(static other => other),
    ];

    /// <summary>A header field that doesn't enter the dynamic table.</summary>
    public static byte[] Field(string name, string value) => [0x00, .. Text(name), .. Text(value)];

    /// <summary>A complete frame.</summary>
    public static byte[] Frame(byte type, byte flags, int stream, byte[] payload) =>
        [.. Head(type, flags, stream, payload.Length), .. payload];

    /// <summary>A frame's header alone.</summary>
    public static byte[] Head(byte type, byte flags, int stream, int length)
    {
        var head = new byte[9];
        BinaryPrimitives.WriteInt32BigEndian(head, length << 8);
        (head[3], head[4]) = (type, flags);
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(5), stream);
        return head;
    }

    /// <summary>Makes a call and returns the text of its trailers, or the type of the frame that ended it.</summary>
    /// <param name="stream">The stream's id: odd, and higher than the last.</param>
    /// <param name="path">The method's path.</param>
    /// <param name="authority">
    /// The authority, unmodified; null refers to that of an earlier call in the dynamic table.
    /// </param>
    /// <param name="message">The request.</param>
    /// <param name="isDressed">Whether the headers are padded and have a priority.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<string> CallAsync(
        int stream,
        string path,
        string? authority,
        byte[] message,
        bool isDressed,
        CancellationToken cancellationToken)
    {
        // POST, the scheme, the path, and the authority, which stays the newest entry of the dynamic table.
        byte[] block =
        [
            0x83, _scheme, .. Literal(0x04, path), .. authority is null ? [0xBE] : Literal(0x41, authority),
            .. Literal(0x0F, 0x10, "application/grpc"), 0x00, .. Text("te"), .. Text("trailers"),
        ];
        if (isDressed)
        {
            block = [3, 0, 0, 0, 0, 15, .. block, 0, 0, 0];
        }

        await WriteAsync(Headers, (byte)(isDressed ? 0x2C : 0x04), stream, block, cancellationToken);
        byte[] body = [0, 0, 0, 0, (byte)message.Length, .. message];
        await WriteAsync(Data, 0x01, stream, body, cancellationToken);
        return await EndAsync(stream, cancellationToken);
    }

    /// <summary>Waits for the end of a call that was sent.</summary>
    /// <inheritdoc cref="CallAsync"/>
    public async Task<string> EndAsync(int stream, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (type, flags, at, payload) = await ReadAsync(cancellationToken);
            switch (type)
            {
                case Headers when at == stream && (flags & 1) != 0:
                    return Encoding.Latin1.GetString(payload);
                case ResetStream when at == stream:
                case GoAway:
                    return $"frame {type}";
                default:
                    break;
            }
        }
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Closes the client's direction of the connection (FIN); it can still read.</summary>
    public void EndSending() => _client.Client.Shutdown(SocketShutdown.Send);

    /// <summary>Sends bytes unmodified.</summary>
    public ValueTask SendAsync(byte[] bytes, CancellationToken cancellationToken) =>
        _stream.WriteAsync(bytes, cancellationToken);

    /// <summary>The next frame other than SETTINGS, which are acknowledged, and WINDOW_UPDATE.</summary>
    /// <exception cref="EndOfStreamException">The server has closed the connection.</exception>
    public async Task<(byte Type, byte Flags, int Stream, byte[] Payload)> ReadAsync(
        CancellationToken cancellationToken)
    {
        while (true)
        {
            var head = new byte[9];
            await _stream.ReadExactlyAsync(head, cancellationToken);
            var payload = new byte[(head[0] << 16) | (head[1] << 8) | head[2]];
            await _stream.ReadExactlyAsync(payload, cancellationToken);
            if (head[3] is not (Settings or WindowUpdate))
            {
                return (head[3], head[4], BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(5)), payload);
            }

            if (AcknowledgesSettings && head[3] == Settings && (head[4] & 1) == 0)
            {
                await WriteAsync(Settings, 1, 0, [], cancellationToken);
            }
        }
    }

    private static byte[] Text(string text) =>
        [.. Length(Encoding.UTF8.GetByteCount(text)), .. Encoding.UTF8.GetBytes(text)];

    /// <summary>An integer with a prefix of seven bits. Source: RFC 7541, section 5.1.</summary>
    private static byte[] Length(int length)
    {
        if (length < 127)
        {
            return [(byte)length];
        }

        List<byte> bytes = [127];
        for (length -= 127; length > 127; length >>= 7)
        {
            bytes.Add((byte)(0x80 | (length & 0x7F)));
        }

        return [.. bytes, (byte)length];
    }

    private static byte[] Literal(byte first, string value) => [first, .. Text(value)];

    private static byte[] Literal(byte first, byte second, string value) => [first, second, .. Text(value)];

    private async Task WriteAsync(byte type, byte flags, int stream, byte[] payload, CancellationToken token) =>
        await _stream.WriteAsync(Frame(type, flags, stream, payload), token);
}
