using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Adds to FsCheck's combinators.</summary>
internal static class Combinators
{
    /// <summary>FsCheck's size at the end of a test. It starts at 1.</summary>
    private const int EndSize = 100;

    /// <summary>Adapts a draw of the harness to FsCheck.</summary>
    public static Gen<T> Drawn<T>(Func<WorkloadRandom, T> draw) =>
        Gen.Choose(0, int.MaxValue).Select(seed => draw(new(new ChoiceStream(new RandomWalk((ulong)seed)))));

    /// <summary>Lists whose length is between two bounds, both included.</summary>
    public static Gen<List<T>> Between<T>(this Gen<T> item, int min, int max) =>
        Gen.Choose(min, max).SelectMany(length => item.ListOf(length));

    /// <summary>Lists that grow with FsCheck's size. The first cases use only the lower half of the lengths.</summary>
    public static Gen<List<T>> GrowingList<T>(this Gen<T> item, int min, int max) => Gen.Sized(size =>
        item.Between(min, min + (int)Math.Round((max - min) * (EndSize + Math.Min(size, EndSize)) / (2.0 * EndSize))));

    /// <summary>Lists that begin with a generated item.</summary>
    public static Gen<List<T>> FollowedBy<T>(this Gen<T> first, Gen<List<T>> rest) =>
        from head in first
        from tail in rest
        select tail.Prepend(head).ToList();
}
