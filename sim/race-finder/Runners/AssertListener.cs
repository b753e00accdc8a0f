using System.Diagnostics;

namespace Vigil.Sim.RaceFinder;

/// <summary>Turns a failed <c>Debug.Assert</c> into an exception, as <c>dotnet test</c> does.</summary>
internal sealed class AssertListener : DefaultTraceListener
{
    /// <summary>Replaces the listener that would end the process.</summary>
    public static void Install()
    {
        Trace.Listeners.Clear();
        Trace.Listeners.Add(new AssertListener());
    }

    /// <inheritdoc/>
    public override void Fail(string? message, string? detailMessage) =>
        throw new DebugAssertException($"An assertion failed. {message} {detailMessage}".TrimEnd());

    private sealed class DebugAssertException(string message) : Exception(message);
}
