using System.Buffers;

namespace Vigil.Seams;

/// <summary>A response buffer that can have a message encoded as fast as the client reads it.</summary>
internal interface IPacedWriter : IBufferWriter<byte>
{
    /// <summary>Takes the rest of the current message. Nothing else may be written before the next flush.</summary>
    /// <param name="steps">
    /// Each step writes a bounded part of the message to this writer. If a step throws, the call is aborted.
    /// </param>
    void WriteLater(IEnumerable<WriteStep> steps);
}
