using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Vigil.Sim.RaceFinder;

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
        private const int MaxLinkBytes = 64;

        private readonly string _folder = FindFolder();

        public override void AwaitExit()
        {
            while (Access(_folder, mode: 0) == 0)
            {
                _ = Yield();
            }
        }

        /// <summary>Finds the thread's folder without <c>gettid</c>, which glibc has only from version 2.30.</summary>
        private static string FindFolder()
        {
            Span<byte> target = stackalloc byte[MaxLinkBytes];
            var length = ReadLink("/proc/thread-self", target, target.Length);
            return length > 0
                ? $"/proc/{Encoding.ASCII.GetString(target[..(int)length])}"
                : throw new IOException("/proc/thread-self can't be read. Mount /proc to use the race finder.");
        }

        [LibraryImport("libc", EntryPoint = "readlink", StringMarshalling = StringMarshalling.Utf8)]
        private static partial nint ReadLink(string path, Span<byte> target, nint size);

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
