using Vigil.Sim.Audit;

namespace Vigil.Sim.Cli;

/// <summary>Error handling for the audit commands.</summary>
internal static class AuditErrors
{
    /// <summary>Far more than it takes to kill members and unmount their disks, which must not stay frozen.</summary>
    private static readonly TimeSpan CleanUpTime = TimeSpan.FromMinutes(3);

    /// <summary>Runs a command and writes expected errors to stderr.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> CatchAsync(Func<Task<int>> command)
    {
        Termination.Defer(CleanUpTime);
        try
        {
            return await command();
        }
        catch (AuditException failure)
        {
            await Console.Error.WriteLineAsync(failure.Message);
            return ExitCodes.Unusable;
        }
    }
}
