using Nerdbank.Streams;
using Xunit;

namespace Vigil.Samples.Packages.Findings;

/// <summary>Nerdbank.Streams 2.14.411: disposing a stream frees a frame that is still being processed.</summary>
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
