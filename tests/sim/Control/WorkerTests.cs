using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>The process of a test may end before it has read its request.</summary>
[Trait("Category", "Linux")]
public sealed class WorkerTests
{
    private static readonly Worker EndsAtOnce = new("false");

    /// <summary>It is larger than the buffer of a pipe, so writing it always fails.</summary>
    private static readonly WorkerRequest Large = new(Path.Combine(Path.GetTempPath(), new string('a', 2_000_000)));

    [Fact]
    public async Task Its_exit_code_is_reported()
    {
        var failure = await Assert.ThrowsAsync<ControlledTestException>(() => EndsAtOnce.RunAsync(Large));
        Assert.StartsWith("The test process exited with code 1", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_search_that_was_stopped_is_canceled() => Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => EndsAtOnce.RunAsync(Large, onProgress: null, new CancellationToken(canceled: true)));
}
