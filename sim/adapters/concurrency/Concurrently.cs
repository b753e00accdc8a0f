namespace Vigil.Sim.Concurrency;

/// <summary>Tests a class for race conditions by generating concurrent calls to its operations.</summary>
/// <example>
/// <code>
/// [Simulated]
/// public Task Cache_is_linearizable() => Concurrently.Test(() => new Cache())
///     .Operation(Gen.Choose(1, 2), (cache, key) => cache.Add(key))
///     .Operation(cache => cache.Count)
///     .CheckAsync();
/// </code>
/// </example>
public static class Concurrently
{
    /// <summary>Starts the declaration of a test.</summary>
    /// <typeparam name="T">The type under test.</typeparam>
    /// <param name="create">
    /// A function that creates a new instance, in the same initial state on every call. A disposable instance is
    /// disposed after use.
    /// </param>
    public static ConcurrentTest<T> Test<T>(Func<T> create)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(create);
        return new ConcurrentTest<T>(new Specification(() => create(), create.Method.DeclaringType));
    }
}
