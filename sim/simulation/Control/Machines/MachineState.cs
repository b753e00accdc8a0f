using System.Collections;
using System.Reflection;
using System.Runtime.InteropServices;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Control.Machines;

/// <summary>What .NET keeps once for each process, for one run of a machine's program.</summary>
/// <param name="machine">The machine.</param>
/// <param name="folder">Its disk.</param>
internal sealed class MachineState(SimMachine machine, string folder)
{
    /// <summary>The machine.</summary>
    public SimMachine Machine => machine;

    /// <summary>The environment variables that differ from the test's; null for one that is removed.</summary>
    public Dictionary<string, string?> Variables { get; } = new(StringComparer.Ordinal)
    {
        ["HOME"] = folder,
        ["XDG_CONFIG_HOME"] = null,
        ["XDG_DATA_HOME"] = null,
        ["TMPDIR"] = Directory.CreateDirectory(Path.Combine(folder, "tmp")).FullName,
        ["HOSTNAME"] = machine.Name,
    };

    /// <summary>The handlers of signals, also those that have been removed.</summary>
    public List<(PosixSignal Signal, Action<PosixSignalContext> Handle, IDisposable Registration)> Signals { get; } =
        [];

    /// <summary>The assembly whose entry point runs; null for none.</summary>
    public Assembly? EntryAssembly { get; set; }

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
