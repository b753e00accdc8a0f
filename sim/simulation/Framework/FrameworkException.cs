namespace Vigil.Sim.Framework;

/// <summary>
/// The exception that is thrown when the instrumented runtime cannot be built. The message gives the reason and a
/// remedy.
/// </summary>
public sealed class FrameworkException : Exception
{
    /// <summary>Creates the exception for a release of .NET that lacks a method to hook.</summary>
    internal static FrameworkException OfOtherRelease(string what) => new(
        $"This release of .NET is made otherwise than the simulator knows: {what}. Use a newer release of the "
        + "simulator, or run the test by another runtime.");

    internal FrameworkException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
