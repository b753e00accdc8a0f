namespace Vigil.Sim.Framework;

/// <summary>Thrown when the controlled framework can't be built. The message says why, and what to do.</summary>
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
