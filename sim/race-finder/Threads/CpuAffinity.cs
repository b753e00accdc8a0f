using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>Keeps the threads of one execution on one CPU. It only affects speed, and only on Linux.</summary>
/// <remarks>
/// Only one thread runs at a time, and waking a thread on another CPU takes longer than most steps. Between two
/// executions, the system can move the search to an idle CPU. A long execution would delay that, so it isn't pinned.
/// </remarks>
internal sealed partial class CpuAffinity : IDisposable
{
    /// <summary>The size of <c>cpu_set_t</c>. With more CPUs, the calls fail and nothing is pinned.</summary>
    private const int MaskBytes = 128;

    private static readonly TimeSpan ShortExecution = TimeSpan.FromMilliseconds(50);
    private static bool s_wasShort;

    private readonly long _begin = TimeProvider.System.GetTimestamp();
    private readonly byte[] _allowed = new byte[MaskBytes];
    private readonly bool _isPinned;

    /// <summary>Pins the calling thread, and all new threads, to its current CPU until this is disposed.</summary>
    public CpuAffinity()
    {
        if (s_wasShort && OperatingSystem.IsLinux() && GetAffinity(thread: 0, MaskBytes, _allowed) == 0
            && GetCpu() is >= 0 and var cpu)
        {
            var pinned = new byte[MaskBytes];
            pinned[cpu / 8] = (byte)(1 << (cpu % 8));
            Restrict(pinned);
            _isPinned = true;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        s_wasShort = TimeProvider.System.GetElapsedTime(_begin) < ShortExecution;
        if (_isPinned)
        {
            Restrict(_allowed);
        }
    }

    /// <remarks>.NET gives each new thread the CPUs of the main thread, whose ID is that of the process.</remarks>
    private static void Restrict(byte[] cpus)
    {
        _ = SetAffinity(thread: 0, MaskBytes, cpus);
        _ = SetAffinity(Environment.ProcessId, MaskBytes, cpus);
    }

    [LibraryImport("libc", EntryPoint = "sched_getcpu")]
    private static partial int GetCpu();

    [LibraryImport("libc", EntryPoint = "sched_getaffinity")]
    private static partial int GetAffinity(int thread, nint size, Span<byte> mask);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    private static partial int SetAffinity(int thread, nint size, ReadOnlySpan<byte> mask);
}
