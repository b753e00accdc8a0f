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

    /// <summary>The CPUs that this process may use.</summary>
    private static readonly byte[] Allowed = new byte[MaskBytes];

    private static bool s_wasShort;

    private readonly long _begin = TimeProvider.System.GetTimestamp();

    /// <summary>Pins the calling thread, and all new threads, to its current CPU until this is disposed.</summary>
    public CpuAffinity()
    {
        if (s_wasShort && OperatingSystem.IsLinux() && GetAffinity(thread: 0, MaskBytes, Allowed) == 0
            && GetCpu() is >= 0 and var cpu)
        {
            Restrict(cpu);
        }
    }

    /// <summary>The CPU of the current execution; null if it isn't pinned.</summary>
    public static int? Current { get; private set; }

    /// <summary>Gives the CPUs of the current execution to the calling thread, which may be older.</summary>
    /// <param name="pinned">The CPU to which the thread is pinned; null for none.</param>
    /// <returns>The CPU to which it is pinned now.</returns>
    public static int? Follow(int? pinned)
    {
        var cpu = Current;
        if (cpu != pinned)
        {
            _ = SetAffinity(thread: 0, MaskBytes, MaskOf(cpu));
        }

        return cpu;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        s_wasShort = TimeProvider.System.GetElapsedTime(_begin) < ShortExecution;
        if (Current is not null)
        {
            Restrict(cpu: null);
        }
    }

    /// <remarks>.NET gives each new thread the CPUs of the main thread, whose ID is that of the process.</remarks>
    private static void Restrict(int? cpu)
    {
        Current = cpu;
        var mask = MaskOf(cpu);
        _ = SetAffinity(thread: 0, MaskBytes, mask);
        _ = SetAffinity(Environment.ProcessId, MaskBytes, mask);
    }

    private static byte[] MaskOf(int? cpu)
    {
        if (cpu is not { } one)
        {
            return Allowed;
        }

        var mask = new byte[MaskBytes];
        mask[one / 8] = (byte)(1 << (one % 8));
        return mask;
    }

    [LibraryImport("libc", EntryPoint = "sched_getcpu")]
    private static partial int GetCpu();

    [LibraryImport("libc", EntryPoint = "sched_getaffinity")]
    private static partial int GetAffinity(int thread, nint size, Span<byte> mask);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    private static partial int SetAffinity(int thread, nint size, ReadOnlySpan<byte> mask);
}
