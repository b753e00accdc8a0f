using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Sim.Control;

/// <summary>An operating system thread of this process.</summary>
internal abstract partial class SystemThread
{
    /// <summary>Whether the calling thread runs finalizers. Only simulated machines need this, on Linux.</summary>
    public static bool IsFinalizer => File.ReadAllText("/proc/thread-self/comm") == ".NET Finalizer\n";

    /// <summary>Returns the calling thread.</summary>
    public static SystemThread GetCurrent() => OperatingSystem.IsWindows() ? new WindowsThread() : new LinuxThread();

    /// <summary>Waits until the thread, which is about to exit, has exited. Call this method only once.</summary>
    public abstract void AwaitExit();

    private sealed partial class LinuxThread : SystemThread
    {
        private readonly int _id = GetThreadId();

        public override void AwaitExit()
        {
            while (Access($"/proc/self/task/{_id}", mode: 0) == 0)
            {
                _ = Yield();
            }
        }

        [LibraryImport("libc", EntryPoint = "gettid")]
        private static partial int GetThreadId();

        [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
        private static partial int Access(string path, int mode);

        [LibraryImport("libc", EntryPoint = "sched_yield")]
        private static partial int Yield();
    }

    /// <summary>Holds a handle, because Windows can reuse the ID of a thread as soon as the thread exits.</summary>
    private sealed partial class WindowsThread : SystemThread
    {
        private const int SynchronizeAccess = 0x00100000;

        private readonly SafeWaitHandle _handle = OpenThread(SynchronizeAccess, inherit: 0, GetCurrentThreadId());

        public override void AwaitExit()
        {
            using (_handle)
            {
                if (WaitForSingleObject(_handle, Timeout.Infinite) != 0)
                {
                    throw new Win32Exception();
                }
            }
        }

        [LibraryImport("kernel32.dll")]
        private static partial int GetCurrentThreadId();

        [LibraryImport("kernel32.dll")]
        private static partial SafeWaitHandle OpenThread(int access, int inherit, int id);

        [LibraryImport("kernel32.dll", SetLastError = true)]
        private static partial int WaitForSingleObject(SafeWaitHandle handle, int milliseconds);
    }
}
