using Vigil.Model;

namespace Vigil.Sim.Harness.Workloads;

/// <summary>Draws transactions of every kind: range comparisons, range operations and nested transactions.</summary>
internal static class TxnAdditions
{
    /// <summary>The maximum number of operations that a server accepts, with one less and one more.</summary>
    private static readonly int[] Fills = [127, 128, 129];

    /// <summary>The number of operation kinds that write; they come first.</summary>
    private const int Writes = 3;

    /// <summary>Draws a transaction.</summary>
    /// <param name="draw">Makes the choices.</param>
    /// <param name="world">Determines the keys.</param>
    /// <param name="depth">The maximum depth of nested transactions.</param>
    public static TxnStep Draw(WorkloadRandom draw, WorldOptions world, int depth = 2) =>
        Draw(draw, world, depth, onlyReads: draw.Chance("only reads", 20));

    private static TxnStep Draw(WorkloadRandom draw, WorldOptions world, int depth, bool onlyReads) => new(
        draw.Below("key", world.Keys), TxnCondition.None, [], [], draw.Chance("reads", 20))
    {
        Compares = Some(draw, "compares", 3, () => DrawCompare(draw, world)),
        Then = Some(draw, "then", 4, () => DrawOperation(draw, world, depth, onlyReads)),
        Else = Some(draw, "else", 3, () => DrawOperation(draw, world, depth, onlyReads)),
        Fill = draw.Chance("fill", 5) ? draw.OneOf("operations", Fills) : 0,
    };

    private static List<T> Some<T>(WorkloadRandom draw, string site, int bound, Func<T> one)
    {
        var some = new List<T>();
        for (var left = draw.Below(site, bound); left > 0; left--)
        {
            some.Add(one());
        }

        return some;
    }

    private static ComparedRange DrawCompare(WorkloadRandom draw, WorldOptions world)
    {
        var (key, count) = DrawRange(draw, world);
        return new ComparedRange(
            key, count, (CompareTarget)draw.Below("target", 5), (CompareResult)draw.Below("result", 4),
            draw.Below("number", 4));
    }

    private static ScriptStep DrawOperation(WorkloadRandom draw, WorldOptions world, int depth, bool onlyReads)
    {
        var (key, count) = DrawRange(draw, world);
        var first = onlyReads ? Writes : 0;
        return (first + draw.Below("operation", (depth > 0 ? 7 : 5) - first)) switch
        {
            0 => new PutStep(key, draw.Chance("prev", 50)) { Lease = draw.Below("lease", 3) },
            1 => new PutStep(key, draw.Chance("prev", 50))
            {
                IgnoreValue = draw.Chance("ignore value", 50),
                IgnoreLease = draw.Chance("ignore lease", 50),
            },
            2 => new DeleteStep(key, count, draw.Chance("prev", 50)),

            // The newest revision is the one before the transaction's own writes.
            3 => new GetStep(key, count, 0, draw.Below("limit", 3))
            {
                Number = ReadNumber.Revision,
                Value = draw.Below("back", 3),
                CountOnly = draw.Chance("count only", 30),
            },
            4 => WorkloadGenerator.DrawGet(draw, world, key, count, shapedPercent: 90),
            _ => Draw(draw, world, depth - 1, onlyReads),
        };
    }

    private static (int Key, int Count) DrawRange(WorkloadRandom draw, WorldOptions world) =>
        draw.Chance("odd", 10)
            ? (-1 - draw.Below("key", EdgeCaseKeys.Count), 1 + draw.Below("count", 2))
            : (draw.Below("key", world.Keys), 1 + draw.Below("count", world.Keys + 1));
}
