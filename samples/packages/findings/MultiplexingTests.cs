using Nerdbank.Streams;
using Xunit;

namespace Vigil.Samples.Packages.Findings;

/// <summary>Nerdbank.Streams 2.14.411: disposing a stream frees a frame that is still being processed.</summary>
/// <remarks>
/// <para>
/// Cause: ReadStreamAsync releases readingSemaphore while the frame is still a slice of the reader's buffer.
/// V2Formatter.DisposeAsync then disposes the reader, which recycles the buffer. ReadStreamAsync deserializes the
/// recycled bytes, and Completion faults with an ArgumentOutOfRangeException. The race finder also found this bug in
/// the package's own test Backpressure_SmallReadsStillMakeProgress.
/// </para>
/// <para>
/// Proposed fix (untested): dispose the reader after ReadStreamAsync has finished.
/// </para>
/// </remarks>
public class MultiplexingTests
{
    [Fact]
    public async Task A_stream_can_be_disposed_while_a_frame_arrives()
    {
        var (here, there) = FullDuplexStream.CreatePair();
        var options = new MultiplexingStream.Options { ProtocolMajorVersion = 3 };
        var mine = MultiplexingStream.Create(here, options);
        await using var yours = MultiplexingStream.Create(there, options);
        yours.CreateChannel();
        await Task.Run(async () => await mine.DisposeAsync());
        await Task.Delay(10);
        await mine.Completion;
    }
}
