namespace Vigil.Sim.Cli;

/// <summary>The exit codes of the command.</summary>
internal static class ExitCodes
{
    /// <summary>All properties and tests passed.</summary>
    public const int Held = 0;

    /// <summary>A property was violated, or a test failed.</summary>
    public const int Broken = 1;

    /// <summary>The command line, a file or a test can't be used, or the simulator itself failed.</summary>
    public const int Unusable = 2;

    /// <summary>
    /// The result is unknown. The same choices led to a different execution, <c>replay</c> doesn't contain the check
    /// that failed, or <c>exhaust</c> reached a limit that nobody had set.
    /// </summary>
    public const int Diverged = 3;

    /// <summary>SIGINT or SIGTERM stopped the command. The failures that it had found are saved.</summary>
    public const int Stopped = 4;

    /// <summary>
    /// A step didn't finish within <c>--step-seconds</c> of real time, or an execution held too much memory.
    /// </summary>
    public const int Hung = 5;
}
