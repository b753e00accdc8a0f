namespace Vigil.Tests.Support;

/// <summary>Decides when a test that waits in real time hangs.</summary>
internal static class Hang
{
    /// <summary>Much longer than anything takes, even on a busy machine.</summary>
    public const int Milliseconds = 300_000;

    /// <inheritdoc cref="Milliseconds"/>
    public static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(Milliseconds);

    /// <summary>The limit of a step in a test that waits for it. Other steps are faster, even with JIT time.</summary>
    public static readonly TimeSpan StepTime = TimeSpan.FromSeconds(5);
}
