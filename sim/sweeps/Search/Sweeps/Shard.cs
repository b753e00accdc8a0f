using System.Globalization;

namespace Vigil.Sim.Sweeps;

/// <summary>One of the n parts of a sweep.</summary>
/// <param name="Index">The number of the part, from 1.</param>
/// <param name="Count">The number of parts.</param>
internal sealed record Shard(int Index, int Count)
{
    /// <summary>The whole sweep as a single part.</summary>
    public static Shard Whole { get; } = new(1, 1);

    /// <summary>The name of the file with its results.</summary>
    public string FileName => string.Create(CultureInfo.InvariantCulture, $"shard-{Index}-of-{Count}.json");

    /// <summary>Parses text such as <c>2/4</c>; null when it is invalid.</summary>
    public static Shard? Parse(string text) => text.Split('/') is [var index, var count] ? Parse(index, count) : null;

    /// <summary>Parses a file name; null when it is not a shard's.</summary>
    public static Shard? OfFileName(string name) =>
        Path.GetFileNameWithoutExtension(name).Split('-') is ["shard", var index, "of", var count]
        && Parse(index, count) is { } shard
        && shard.FileName == name
            ? shard
            : null;

    /// <summary>
    /// The shard's range of executions. The ranges are contiguous and in order, and their lengths differ by less than
    /// two blocks.
    /// </summary>
    /// <param name="executions">The total number of executions.</param>
    /// <param name="block">The number of executions per block, which is never split; at least 1.</param>
    public (long First, long Count) PartOf(long executions, int block = 1)
    {
        var blocks = (executions / block) + (executions % block > 0 ? 1 : 0);
        var first = Start(Index - 1);
        return (first, Start(Index) - first);

        long Start(int after) => (long)Int128.Min(executions, (Int128)Cut(blocks, after) * block);
    }

    /// <summary>The format used on the command line.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Index}/{Count}");

    private static Shard? Parse(string index, string count) =>
        int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var i)
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var n)
        && i >= 1
        && i <= n
            ? new Shard(i, n)
            : null;

    private long Cut(long executions, int after) => (long)((Int128)executions * after / Count);
}
