namespace Vigil.Interop.Heap;

/// <summary>What a case runs.</summary>
internal enum Subject
{
    Durable,
    InMemory,
    Server,
    InMemoryServer,
}

/// <summary>The subject, the heap limit and the random choices that a seed stands for.</summary>
internal sealed class HeapCase
{
    private readonly Random _random;

    public HeapCase(int seed)
    {
        _random = new Random(seed);
        Seed = seed;
        Subject = (seed % 6) switch
        {
            3 when seed % 12 == 9 => Subject.InMemoryServer,
            0 or 3 => Subject.Server,
            5 => Subject.InMemory,
            _ => Subject.Durable,
        };

        // A case takes time in proportion to its heap, and a small heap has the least slack.
        HeapBytes = (long)Between(128, Between(128, 1024)) << 20;
        var isLibrary = Subject is Subject.Durable or Subject.InMemory;
        HostBytes = isLibrary && Chance(50) ? Between(HeapBytes / 16, HeapBytes / 3 * 2) : 0;
    }

    public int Seed { get; }

    public Subject Subject { get; }

    public long HeapBytes { get; }

    /// <summary>The data that the application keeps beside an embedded store.</summary>
    public long HostBytes { get; }

    /// <summary>Draws a number whose logarithm is uniform. Both bounds are inclusive, and at least 1.</summary>
    public int Between(long min, long max) =>
        (int)Math.Min(max, min * Math.Pow((Math.Max(min, max) + 1.0) / min, _random.NextDouble()));

    public bool Chance(int percent) => _random.Next(100) < percent;

    public T OneOf<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    public override string ToString() =>
        $"seed {Seed}, {Subject}, {HeapBytes >> 20} MiB{(HostBytes > 0 ? $", {HostBytes >> 20} MiB of the host" : "")}";
}
