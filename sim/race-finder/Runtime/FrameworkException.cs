namespace Vigil.Sim.Framework;

/// <summary>
/// The exception that is thrown when the instrumented runtime cannot be built. The message gives the reason and a
/// remedy.
/// </summary>
public sealed class FrameworkException : Exception
{
    /// <summary>Creates the exception for a release of .NET that lacks a method to hook.</summary>
    internal static FrameworkException OfOtherRelease(string what) => new(
        $"The race finder doesn't support this version of .NET: {what}. Update Vigil, or run the test on another "
        + "version of .NET.");

    internal FrameworkException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
