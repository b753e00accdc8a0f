namespace Vigil.Sim.Concurrency;

/// <summary>
/// The exception that is thrown when the results of concurrent calls match no sequential order, or when the calls
/// violate an invariant.
/// </summary>
public sealed class ConcurrencyException : Exception
{
    internal ConcurrencyException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
