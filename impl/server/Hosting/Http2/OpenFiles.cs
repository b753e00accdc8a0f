using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Keeps connections from using up the files that the process may open: the log and connections to other members need
/// some, and .NET ends the process when it can't start a thread for lack of one. Thread-safe.
/// </summary>
/// <remarks>
/// No file is counted. The system gives a new connection the lowest free descriptor, so that all lower ones are in
/// use, by whatever part of the process.
/// </remarks>
/// <param name="max">How many files the process may open; null for no limit.</param>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="logger">Is told once a minute at most, so that a flood of connections does not flood the log.</param>
internal sealed class OpenFiles(long? max, TimeProvider time, ILogger<OpenFiles> logger)
{
    /// <summary>The number of files that are kept for other purposes than connections, if the limit allows.</summary>
    private const int MaxReserve = 256;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly long _reserve = Math.Min(MaxReserve, (max ?? long.MaxValue) / 4);
    private readonly LineRate _warnings = new(time, maxLines: 1, Window);
    private readonly LineRate _refusals = new(time, maxLines: 1, Window);

    /// <summary>
    /// The number of connections that each port gets in any case, so that a flood of clients does not cut off other
    /// members or monitoring.
    /// </summary>
    public long OwnOfPort => _reserve / 8;

    /// <summary>Reads the limit of this process. .NET raises the soft limit to the hard one when it starts.</summary>
    /// <returns>Null if there is none.</returns>
    public static long? MaxRead() =>
        !OperatingSystem.IsWindows() && GetLimit(OperatingSystem.IsLinux() ? 7 : 8, out var limit) == 0
            && limit.Soft <= int.MaxValue
            ? (long)limit.Soft
            : null;

    /// <summary>Decides whether a new connection is served.</summary>
    /// <param name="descriptor">The connection's file descriptor.</param>
    /// <param name="others">The number of other connections to the same port.</param>
    public bool TryTake(long descriptor, int others)
    {
        if (max is not { } limit)
        {
            return true;
        }

        var free = limit - descriptor;
        if (free > _reserve || (free > _reserve / 2 && others < OwnOfPort))
        {
            if (descriptor >= (limit - _reserve) * 4 / 5 && _warnings.Take() is not null)
            {
                logger.LogWarning(
                    "{Used} of the {Max} files that this process may open are in use, and connections are rejected once"
                    + " {Full} are in use. {Remedy}",
                    descriptor + 1, limit, limit - _reserve, Remedy);
            }

            return true;
        }

        if (_refusals.Take() is { } leftOut)
        {
            logger.LogError(
                "A connection was rejected ({LeftOut} earlier messages suppressed): {Used} of the {Max} files that this"
                + " process may open are in use, and the rest are reserved for the WAL and for other members. {Remedy}",
                leftOut, descriptor, limit, Remedy);
        }

        return false;
    }

    private const string Remedy =
        "Close connections, or allow more files (LimitNOFILE= of the systemd unit, ulimit -n in a shell)";

    [DllImport("libc", EntryPoint = "getrlimit", ExactSpelling = true)]
    private static extern int GetLimit(int resource, out Limit limit);

    private readonly struct Limit
    {
        public readonly nuint Soft;
        public readonly nuint Hard;
    }
}
