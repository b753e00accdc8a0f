using Vigil.Seams.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>A blocking call never blocks its caller, unless that caller has a thread for such calls.</summary>
public sealed class BlockingCallsTests
{
    [Fact]
    public async Task A_nested_call_runs_on_the_thread_of_the_outer_call()
    {
        var caller = Environment.CurrentManagedThreadId;

        var (outer, nested, failed) = await BlockingCalls.RunAsync(() => (
            Environment.CurrentManagedThreadId,
            BlockingCalls.RunAsync(() => Environment.CurrentManagedThreadId),
            BlockingCalls.RunAsync(() => throw new IOException("The disk has failed."))));

        Assert.NotEqual(caller, outer);
        Assert.Equal(outer, await nested);
        await Assert.ThrowsAsync<IOException>(() => failed);
        Assert.False(BlockingCalls.MayBlock);
    }
}
