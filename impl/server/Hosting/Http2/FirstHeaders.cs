using System.Buffers;

namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Passes on an HTTP/2 client's bytes frame by frame up to its first headers, which may need a repair.
/// </summary>
internal sealed class FirstHeaders
{
    /// <summary>
    /// The maximum size of an examined frame: that which Kestrel advertises, which is the minimum of RFC 9113.
    /// Kestrel refuses longer ones by their header, which must therefore be passed on without buffering the payload.
    /// </summary>
    private const int MaxFrameBytes = 16 * 1024;

    private const byte Headers = 1;
    private const byte Padded = 0x8;
    private const byte Priority = 0x20;

    private bool _hasPreface;

    /// <summary>
    /// Whether the first headers were passed on, or can't be examined; everything after them is passed on unchanged.
    /// </summary>
    public bool ArePassed { get; private set; }

    /// <summary>Moves complete frames from <paramref name="input"/> to <paramref name="output"/>.</summary>
    /// <returns>The number of bytes taken from the input.</returns>
    public long Pass(ReadOnlySequence<byte> input, List<byte> output)
    {
        var taken = 0L;
        if (!_hasPreface)
        {
            if (input.Length < FrameHeaders.PrefaceBytes)
            {
                return 0;
            }

            output.AddRange(input.Slice(0, FrameHeaders.PrefaceBytes).ToArray());
            taken = FrameHeaders.PrefaceBytes;
            _hasPreface = true;
        }

        while (!ArePassed && input.Length - taken >= FrameHeaders.Bytes)
        {
            var header = input.Slice(taken, FrameHeaders.Bytes).ToArray();
            var length = (header[0] << 16) | (header[1] << 8) | header[2];
            if (length > MaxFrameBytes)
            {
                ArePassed = true;
                break;
            }

            if (input.Length - taken < FrameHeaders.Bytes + length)
            {
                break;
            }

            var payload = input.Slice(taken + FrameHeaders.Bytes, length).ToArray();
            taken += FrameHeaders.Bytes + length;
            Pass(header, payload, output);
        }

        return taken;
    }

    private void Pass(byte[] header, byte[] payload, List<byte> output)
    {
        ArePassed = header[3] == Headers;
        if (ArePassed && BlockOf(header[4], payload) is { } block
            && AuthorityRepair.Repair(payload.AsSpan(block)) is { } repaired)
        {
            payload = [.. payload[..block.Start], .. repaired, .. payload[block.End..]];
            header[0] = (byte)(payload.Length >> 16);
            header[1] = (byte)(payload.Length >> 8 & 0xFF);
            header[2] = (byte)(payload.Length & 0xFF);
        }

        output.AddRange(header);
        output.AddRange(payload);
    }

    /// <summary>
    /// Finds the header block, or its start if it continues in other frames; null if the frame is malformed.
    /// </summary>
    private static Range? BlockOf(byte flags, byte[] payload)
    {
        var isPadded = (flags & Padded) != 0;
        var start = (isPadded ? 1 : 0) + ((flags & Priority) != 0 ? 5 : 0);
        if (payload.Length < start)
        {
            return null;
        }

        var end = payload.Length - (isPadded ? payload[0] : 0);
        return end < start ? null : start..end;
    }
}
