using System.Collections;
using System.Reflection;
using System.Runtime.InteropServices;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>What .NET keeps once for each process, for one run of a machine's program.</summary>
/// <param name="machine">The machine.</param>
/// <param name="disk">Its disk.</param>
internal sealed class MachineState(SimMachine machine, MachineDisk disk)
{
    private static int s_processes;

    /// <summary>Unique among the simulated processes of all searches on this computer.</summary>
    private readonly string _suffix = $".vigil-sim-{Environment.ProcessId}-{++s_processes}";

    private readonly List<ControlledThread> _threads = [];

    /// <summary>The machine's disk.</summary>
    public MachineDisk Disk => disk;

    /// <summary>What ends with the process.</summary>
    public ProcessResources Resources { get; } = new();

    /// <summary>Whose static fields the process uses.</summary>
    public StaticOwner Statics { get; } =
        machine.Options.SharesStatics ? StaticOwner.Test : new StaticOwner($"The machine {machine.Name}");

    /// <summary>The machine.</summary>
    public SimMachine Machine => machine;

    /// <summary>The environment variables that differ from the test's; null for one that is removed.</summary>
    public Dictionary<string, string?> Variables { get; } = new(StringComparer.Ordinal)
    {
        ["HOME"] = disk.Folder,
        ["XDG_CONFIG_HOME"] = null,
        ["XDG_DATA_HOME"] = null,
        ["TMPDIR"] = Directory.CreateDirectory(Path.Combine(disk.Folder, "tmp")).FullName,
        ["HOSTNAME"] = machine.Name,
    };

    /// <summary>The handlers of signals, also those that have been removed.</summary>
    public List<(PosixSignal Signal, Action<PosixSignalContext> Handle, IDisposable Registration)> Signals { get; } =
        [];

    /// <summary>The assembly whose entry point runs; null for none.</summary>
    public Assembly? EntryAssembly { get; set; }

    /// <summary>The task of the machine's function; null until the function has started.</summary>
    public Task? Main { get; set; }

    /// <summary>Adds a thread that the process has started.</summary>
    public void AddThread(ControlledThread thread)
    {
        _threads.RemoveAll(static earlier => earlier.HasEnded);
        _threads.Add(thread);
    }

    /// <summary>Returns a thread that keeps the process alive after <c>Main</c> has returned; null for none.</summary>
    public Thread? FindForegroundThread() =>
        _threads.Find(static thread => thread is { HasEnded: false, Thread.IsBackground: false })?.Thread;

    /// <summary>Returns the real name of a named mutex.</summary>
    /// <remarks>
    /// A machine runs one process at a time, and Linux removes a named mutex with the last process that has it open.
    /// </remarks>
    public string NameOf(string mutex) => mutex.EndsWith(_suffix, StringComparison.Ordinal) ? mutex : mutex + _suffix;

    /// <summary>Changes a table of the test's variables to the machine's.</summary>
    public void Override(IDictionary all)
    {
        foreach (var (name, value) in Variables)
        {
            all.Remove(name);
            if (value is not null)
            {
                all.Add(name, value);
            }
        }
    }

    /// <summary>Runs the handlers of a signal, the latest first; false if none keeps the process from ending.</summary>
    public bool Raise(PosixSignal signal)
    {
        var context = new PosixSignalContext(signal);
        var handlers = Signals.FindAll(
            one => one.Signal == signal && ThreadPoolInternals.FieldOf(one.Registration, "_token") is not null);
        handlers.Reverse();
        handlers.ForEach(one => one.Handle(context));
        return context.Cancel;
    }
}
