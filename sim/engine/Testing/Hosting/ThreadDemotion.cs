using System.Globalization;
using System.Runtime.InteropServices;

namespace Vigil.Sim.Engine;

/// <summary>Gives a thread the lowest priority, so that it runs only on a core that nothing else needs.</summary>
internal sealed class ThreadDemotion
{
    /// <summary>The lowest priority on Linux.</summary>
    public const int MaxNice = 19;

    private const int PriorityOfProcess = 0;

    private readonly Thread _thread = Thread.CurrentThread;

    /// <summary>The ID of the thread on Linux, where <see cref="Thread.Priority"/> has no effect.</summary>
    private readonly int? _linuxId =
        OperatingSystem.IsLinux() && new DirectoryInfo("/proc/thread-self").LinkTarget is { } link
            ? int.Parse(Path.GetFileName(link), CultureInfo.InvariantCulture)
            : null;

    /// <summary>Demotes the thread that has created this object. Can be called from any thread.</summary>
    public void Apply()
    {
        if (_linuxId is not { } id)
        {
            _thread.Priority = ThreadPriority.Lowest;
        }
        else if (setpriority(PriorityOfProcess, id, MaxNice) != 0)
        {
            Console.Error.WriteLine($"An abandoned thread keeps its priority: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int setpriority(int which, int who, int priority);
}
