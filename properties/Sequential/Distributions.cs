using System.Numerics;
using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Sequential;

/// <summary>The distributions of sizes, ranges and revisions.</summary>
internal static class Distributions
{
    /// <summary>Draws from 1 to a maximum: log-uniformly, next to a power of two, or uniformly.</summary>
    public static int Size(this WorkloadRandom random, int max)
    {
        var power = 1 << random.Below("exponent", BitOperations.Log2((uint)max) + 1);
        var size = random.Below("distribution", 4) switch
        {
            0 => 1 + random.Below("size", max),
            1 => power + random.OneOf("neighbor", [-1, 0, 1]),
            _ => power + random.Below("mantissa", power),
        };
        return Math.Clamp(size, 1, max);
    }

    /// <summary>Draws a size in a percentage of the calls, and otherwise returns null.</summary>
    public static int? OptionalSize(this WorkloadRandom random, int max, int percent = 30) =>
        random.Chance("has size", percent) ? random.Size(max) : null;

    /// <summary>Draws all or some of the keys.</summary>
    public static KeySpan PartOf(this WorkloadRandom random, KeySpan keys)
    {
        var count = random.Chance("all keys", 50) ? keys.Count : random.Size(keys.Count);
        var offset = random.Chance("from first key", 40) ? 0 : random.Below("offset", keys.Count - count + 1);
        return new KeySpan(keys.First + offset, count) { IsUnbounded = random.Chance("unbounded", 10) };
    }

    /// <summary>Draws a revision, often next to <see cref="State.CompactRevision"/> or the current revision.</summary>
    public static RelativeRevision Revision(this WorkloadRandom random) => random.Below("anchor", 5) switch
    {
        0 or 1 => new RelativeRevision(0, random.OneOf("offset", [0, 0, 1, -1])),
        2 => new RelativeRevision(100, random.OneOf("offset", [0, 0, -1, -2, 1, 2, 9])),
        _ => new RelativeRevision(random.Below("percent", 100), 0),
    };
}
