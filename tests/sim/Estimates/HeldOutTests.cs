using Vigil.Sim.Engine;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Estimates;

/// <summary>Later executions measure how good an earlier estimate was.</summary>
public sealed class HeldOutTests
{
    [SeededProperty]
    public void The_measured_chance_is_the_share_of_new_kinds_among_later_executions(byte[] more)
    {
        ulong[] kinds = [1, 300, .. more.Select(kind => (ulong)kind)];
        var later = new HeldOut(kinds);
        for (var seen = 0; seen < kinds.Length; seen++)
        {
            var known = kinds.Take(seen).ToHashSet();
            var rest = kinds.Skip(seen).ToArray();
            Assert.Equal((double)rest.Count(kind => !known.Contains(kind)) / rest.Length, later.NewChance(seen), 12);
        }
    }

    [Fact]
    public void FirstBelow_returns_the_first_time_within_the_first_half()
    {
        var later = new HeldOut([1, 2, 1, 3, 1, 2, 1, 2, 1, 2]);
        Assert.Equal(0, later.FirstBelow(0.999_999) is { } at ? at - 1 : -1);
        Assert.Equal(2, later.FirstBelow(0.2));
        Assert.Equal(4, later.FirstBelow(0.01));
        Assert.Null(new HeldOut([1, 1, 1, 1, 2, 3]).FirstBelow(0.01));
    }

    /// <summary>
    /// All kinds are equally likely, so the true chance of a new one is known. If the executions already counted were
    /// included, the result would be half of it.
    /// </summary>
    [Fact]
    public void The_measured_chance_excludes_executions_already_counted()
    {
        const int Kinds = 10_000;
        var walk = new RandomWalk(1);
        var kinds = Enumerable.Range(0, Kinds)
            .Select(_ => (ulong)walk.Choose(ChoiceKind.Step, "", Kinds)).ToArray();
        var truth = 1 - ((double)kinds.Take(Kinds / 2).Distinct().Count() / Kinds);
        Assert.InRange(new HeldOut(kinds).NewChance(Kinds / 2), truth - 0.03, truth + 0.03);
    }
}
