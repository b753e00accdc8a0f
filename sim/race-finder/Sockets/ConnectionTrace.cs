using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Writes the segments of one TCP connection to the trace.</summary>
/// <remarks>
/// HTTP/1 is shown by its request and status lines, and HTTP/2 by the requests that its server handles and by data
/// of its client that doesn't arrive. Any other protocol is shown by its connects, byte counts and closes.
/// </remarks>
/// <param name="log">The messages of the execution.</param>
/// <param name="port">The port of the server.</param>
internal sealed partial class ConnectionTrace(MessageLog log, int port)
{
    /// <summary>The number of first bytes of a segment in which the trace looks for HTTP.</summary>
    private const int MaxLineBytes = 200;

    private const string SendsHttp2 = "sends a call or other HTTP/2 data";

    private MessageRecord? _connect;
    private bool _isHttp;
    private string? _http2Client;

    /// <summary>The first data of an HTTP/2 client that has not arrived; null for none.</summary>
    private MessageRecord? _outstanding;

    /// <summary>Records the first segment of the connection.</summary>
    public MessageRecord? Connect(Link link) => _connect = Event(link, "connects to");

    /// <summary>Records a segment without data.</summary>
    /// <param name="link">The link that the segment crosses.</param>
    /// <param name="verb">What the sender does, in words that the port can follow.</param>
    public MessageRecord? Event(Link link, string verb) =>
        _isHttp ? null : Add(link, string.Create(CultureInfo.InvariantCulture, $"{verb} port {port}"), isRequest: true);

    /// <summary>Records a segment with data.</summary>
    public MessageRecord? Data(Link link, ReadOnlySpan<byte> bytes)
    {
        var line = HttpLine().Match(Encoding.Latin1.GetString(bytes[..Math.Min(bytes.Length, MaxLineBytes)]));
        if (line.Success || bytes.StartsWith("PRI * HTTP/2"u8))
        {
            _isHttp = true;
            _connect?.IsHidden = true;
        }

        _http2Client ??= bytes.StartsWith("PRI * HTTP/2"u8) ? link.From : null;
        if (link.From == _http2Client)
        {
            return _outstanding is null ? _outstanding = Add(link, SendsHttp2, isRequest: true) : null;
        }

        var words = line.Groups["words"];
        return line.Success
            ? Add(link, words.Value, isRequest: words.Index == 0)
            : Event(link, string.Create(CultureInfo.InvariantCulture, $"sends {bytes.Length:n0} bytes on"));
    }

    /// <summary>Records that a segment has arrived or was lost.</summary>
    public void End(MessageRecord? record, bool isLost)
    {
        record?.End(log.Here(), isLost);
        if (record is not null && record == _outstanding && !isLost)
        {
            (record.IsHidden, _outstanding) = (true, null);
        }
    }

    [GeneratedRegex(@"^(?:(?<words>[A-Z]+ [!-~]+) HTTP/1\.[01]|HTTP/1\.[01] (?<words>[ -~]+))\r\n")]
    private static partial Regex HttpLine();

    private MessageRecord Add(Link link, string words, bool isRequest)
    {
        var record = log.Sent(link.From, link.To, words, log.NewCall(), isRequest, Frame.Headers());
        record.Words = words;
        return record;
    }
}
