namespace Vigil.Tests.Support;

/// <summary>Decides when a test that waits in real time hangs.</summary>
internal static class Hang
{
    /// <summary>Much longer than anything takes, even on a busy machine.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);
}
