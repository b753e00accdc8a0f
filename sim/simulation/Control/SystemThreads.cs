using System.Runtime.InteropServices;

namespace Vigil.Sim.Control;

/// <summary>The threads of this process as Linux knows them.</summary>
internal static partial class SystemThreads
{
    /// <summary>Whether the calling thread is the one that runs finalizers.</summary>
    public static bool IsFinalizer => File.ReadAllText("/proc/thread-self/comm") == ".NET Finalizer\n";

    /// <summary>Gets the id of the calling thread.</summary>
    [LibraryImport("libc", EntryPoint = "gettid")]
    public static partial int CurrentId();

    /// <summary>Waits until a thread that is about to exit no longer exists.</summary>
    public static void AwaitExit(int id)
    {
        while (Access($"/proc/self/task/{id}", mode: 0) == 0)
        {
            _ = Yield();
        }
    }

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "sched_yield")]
    private static partial int Yield();
}
