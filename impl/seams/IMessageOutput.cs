using System.Buffers;

namespace Vigil.Seams;

/// <summary>Writes to the response stream of a gRPC call without message objects. Not thread-safe.</summary>
/// <remarks>Its messages stay in order with the messages that are written through gRPC.</remarks>
internal interface IMessageOutput
{
    /// <summary>The unflushed bytes from which on the caller should flush.</summary>
    int FlushBytes { get; }

    /// <summary>Begins a message, which may not be sent before the next flush.</summary>
    /// <returns>A writer that must receive exactly <paramref name="length"/> bytes.</returns>
    IBufferWriter<byte> BeginMessage(int length);

    /// <summary>Sends all messages, and waits while the client doesn't read.</summary>
    /// <param name="ending">Ends the wait without an exception. The messages still precede the call's status.</param>
    ValueTask FlushAsync(CancellationToken ending);
}
