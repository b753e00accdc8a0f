using Grpc.Core;

namespace Vigil.Sim.Engine;

internal enum FrameKind
{
    /// <summary>The client has begun a call, and sends its first message later or never.</summary>
    Headers,

    /// <summary>A message as bytes. It may be marked as its sender's last.</summary>
    Message,

    /// <summary>The sender has no more messages.</summary>
    HalfClose,

    /// <summary>
    /// The server has ended the call, with a status and, if the call has a single response, that response.
    /// </summary>
    Trailers,

    /// <summary>The client has canceled the call.</summary>
    Reset,

    /// <summary>The beginning of the next frame, which is still being encoded. Only its size is simulated.</summary>
    Part,
}

/// <summary>A unit of data that crosses the network as a whole.</summary>
internal readonly record struct Frame(FrameKind Kind, byte[] Payload, Status Status, bool IsLast)
{
    /// <summary>The size of a frame besides its payload.</summary>
    private const int HeaderBytes = 9;

    public int SizeBytes => HeaderBytes + Payload.Length;

    /// <summary>What it takes of the stream's window, to which headers are not subject.</summary>
    public int WindowBytes => Kind switch
    {
        FrameKind.Headers => 0,
        FrameKind.Part => PartBytes,
        _ => SizeBytes - PartBytes,
    };

    /// <summary>The size of a part. For any other frame, the total size of the parts that preceded it.</summary>
    public int PartBytes { get; init; }

    public static Frame Part(int bytes) => new(FrameKind.Part, [], default, false) { PartBytes = bytes };

    public static Frame Headers() => new(FrameKind.Headers, [], default, false);

    public static Frame Message(byte[] payload, bool isLast) => new(FrameKind.Message, payload, default, isLast);

    public static Frame HalfClose() => new(FrameKind.HalfClose, [], default, true);

    public static Frame Trailers(Status status, byte[] payload) => new(FrameKind.Trailers, payload, status, true);

    public static Frame Reset() => new(FrameKind.Reset, [], default, true);
}
