namespace Vigil.Seams;

/// <summary>Defines a source of random numbers.</summary>
/// <remarks>
/// In production, the numbers come from the operating system. In a simulation, the simulator chooses them.
/// Implementations are thread-safe.
/// </remarks>
public interface IEntropy
{
    /// <summary>Returns a random number that is at least 0 and less than <paramref name="bound"/>.</summary>
    /// <param name="site">
    /// The purpose of the number, in the form <c>area.what</c>, such as <c>lease.id</c>. The simulator uses it to label
    /// the choice.
    /// </param>
    /// <param name="bound">The exclusive upper bound, which must be at least 1.</param>
    int Next(string site, int bound);
}
