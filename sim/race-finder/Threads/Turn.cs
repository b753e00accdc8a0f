using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>The permission of one thread to run. Only that thread waits for it. Thread-safe.</summary>
/// <remarks>
/// An execution passes the turn dozens of times. On Linux, a futex does so with less CPU time than a monitor.
/// </remarks>
internal sealed partial class Turn
{
    private const int Absent = 0;
    private const int Given = 1;
    private const int Awaited = 2;

    private const int Polls = 30;
    private const int FutexWaitPrivate = 128;
    private const int FutexWakePrivate = 129;

    /// <summary>The number of the <c>futex</c> system call; null on other platforms.</summary>
    private static readonly int? FutexCall = (OperatingSystem.IsLinux(), RuntimeInformation.ProcessArchitecture) switch
    {
        (true, Architecture.X64) => 202,
        (true, Architecture.Arm64) => 98,
        _ => null,
    };

    private readonly object _gate = new();
    private int _state;

    /// <summary>Lets the thread continue.</summary>
    public void Give()
    {
        if (Interlocked.Exchange(ref _state, Given) != Awaited)
        {
            return;
        }

        if (FutexCall is { } call)
        {
            _ = Futex(call, ref _state, FutexWakePrivate, value: 1, timeout: 0);
            return;
        }

        lock (_gate)
        {
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Blocks until the turn has been given.</summary>
    public void Take()
    {
        while (Interlocked.CompareExchange(ref _state, Awaited, Absent) != Given)
        {
            Block();
        }

        Volatile.Write(ref _state, Absent);
    }

    /// <remarks>The call pins <paramref name="address"/>, so the GC can't move it while a thread waits.</remarks>
    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint Futex(nint call, ref int address, nint operation, nint value, nint timeout);

    /// <summary>Blocks unless the state has changed. It can also return early, such as after a signal.</summary>
    private void Block()
    {
        if (FutexCall is { } call)
        {
            _ = Futex(call, ref _state, FutexWaitPrivate, Awaited, timeout: 0);
            return;
        }

        // The turn often comes back from another CPU within a microsecond.
        for (var i = 0; i < Polls && Volatile.Read(ref _state) == Awaited; i++)
        {
            Thread.SpinWait(20);
        }

        lock (_gate)
        {
            if (Volatile.Read(ref _state) == Awaited)
            {
                Monitor.Wait(_gate);
            }
        }
    }
}
