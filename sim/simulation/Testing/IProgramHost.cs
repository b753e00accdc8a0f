using System.Reflection;

namespace Vigil.Sim.Testing;

/// <summary>Gives the machines of a world the threads, sockets and files of .NET. The fast mode has none.</summary>
internal interface IProgramHost
{
    /// <summary>Runs the program of a machine that has just started, on that machine's thread pool.</summary>
    Task RunAsync(SimMachine machine, Func<Task> main);

    /// <summary>Calls the entry point of an assembly in the current process; returns its exit code.</summary>
    Task<int> RunMainAsync(Assembly program, string[] arguments, bool hasOwnStatics);

    /// <summary>The real folder with the files of a machine.</summary>
    string FolderOf(SimMachine machine);

    /// <summary>Runs the current process's handlers of SIGTERM; false if none keeps it from ending.</summary>
    Task<bool> HandleSigtermAsync();

    /// <summary>Takes the sockets and locks from a machine whose process has just been killed.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="isSilent">True if its peers are not told.</param>
    void Killed(SimMachine machine, bool isSilent);

    /// <summary>Leaves of a machine's files what a power cut leaves.</summary>
    void CrashDisk(SimMachine machine);

    /// <summary>Never returns if the caller runs in a process that has been killed.</summary>
    void HaltIfKilled();

    /// <summary>
    /// Completes before a call, which the search chooses, by which a machine sends something or changes a file.
    /// </summary>
    /// <param name="counts">Returns whether the calls of a machine count.</param>
    /// <returns>The machine that makes the call.</returns>
    Task<SimMachine> BeforeCallAsync(Func<SimMachine, bool> counts);
}
