using System.Buffers;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>The simulated side of <see cref="IMessageOutput"/>. Nothing is sent before a flush.</summary>
internal sealed class MessageOutput(Pipe pipe) : IMessageOutput
{
    public int FlushBytes => pipe.WindowBytes;

    public IBufferWriter<byte> BeginMessage(int length)
    {
        // A real buffer can end anywhere in a message.
        var payload = new Codec.ExactWriter(length) { SegmentBytes = 16 };
        pipe.Buffer(Frame.Message(payload.Written, isLast: false));
        return payload;
    }

    public async ValueTask FlushAsync(CancellationToken ending)
    {
        try
        {
            await pipe.FlushAsync(ending);
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The status of the call flushes the messages.
        }
    }
}
