using Xunit;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>What code may assume of random numbers.</summary>
public sealed class EntropyTests
{
    [Theory]
    [BothSides]
    public Task Each_number_below_the_bound_is_drawn(Side side) => Machine.RunAsync(side, machine =>
    {
        var drawn = Enumerable.Range(0, 300).Select(_ => machine.Entropy.Next("test.number", 3)).Distinct().Order();
        Assert.Equal([0, 1, 2], drawn);
        Assert.Equal(0, machine.Entropy.Next("test.number", 1));
        Assert.InRange(machine.Entropy.Next("test.number", int.MaxValue), 0, int.MaxValue - 1);
        return Task.CompletedTask;
    });

    [Theory]
    [BothSides]
    public Task A_bound_below_one_is_refused(Side side) => Machine.RunAsync(side, machine =>
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => machine.Entropy.Next("test.number", 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => machine.Entropy.Next("test.number", -1));
        return Task.CompletedTask;
    });
}
