namespace Vigil.Sim.Concurrency;

/// <summary>Thrown when no sequential order explains concurrent calls, or when they violate an invariant.</summary>
public sealed class ConcurrencyException : Exception
{
    internal ConcurrencyException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
