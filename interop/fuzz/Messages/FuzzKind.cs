namespace Vigil.Interop.Fuzz.Messages;

/// <summary>The layer at which a message is invalid.</summary>
internal enum FuzzKind
{
    /// <summary>The Protocol Buffers encoding of the message.</summary>
    Message,

    /// <summary>gRPC's prefix, or the length of the message.</summary>
    Prefix,

    /// <summary>HTTP/2 frames, including the connection preface.</summary>
    Frames,
}
