using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Discovery creates the mutex of this test, which <see cref="RepeatabilityTests"/> searches.</summary>
[Trait("Category", "Slow")]
public sealed class DiscoveredMutexTests
{
    private static readonly Mutex Shared = new();

    public static TheoryData<bool> Rows => [!Shared.SafeWaitHandle.IsInvalid];

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task The_mutex_is_left_owned(bool isFromDiscovery)
    {
        Assert.True(isFromDiscovery);
        var failure = Record.Exception(static () => Assert.True(Shared.WaitOne(0)));
        Assert.True(failure is null or AbandonedMutexException);
        await Task.WhenAll(Task.Run(static () => Thread.Sleep(0)), Task.Run(static () => Thread.Sleep(0)));
    }
}
