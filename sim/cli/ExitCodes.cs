namespace Vigil.Sim.Cli;

/// <summary>The exit codes of the command.</summary>
internal static class ExitCodes
{
    /// <summary>All laws held.</summary>
    public const int Held = 0;

    /// <summary>A law was broken.</summary>
    public const int Broken = 1;

    /// <summary>The arguments, a file or the user's test can't be used.</summary>
    public const int Unusable = 2;

    /// <summary>A replay diverged from the recorded execution.</summary>
    public const int Diverged = 3;

    /// <summary>The command was stopped by SIGINT or SIGTERM.</summary>
    public const int Stopped = 4;

    /// <summary>A step did not finish in real time, and its thread was abandoned.</summary>
    public const int Hung = 5;
}
