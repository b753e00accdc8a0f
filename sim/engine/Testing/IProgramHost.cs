using System.Net;
using System.Reflection;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>A call that a program is about to make.</summary>
/// <param name="Machine">The machine of the program.</param>
/// <param name="Peer">The machine to which the call sends data; null for any other call.</param>
internal sealed record ProgramCall(SimMachine Machine, string? Peer = null);

/// <summary>Gives the machines of a world the threads, sockets and files of .NET. The fast mode has none.</summary>
internal interface IProgramHost
{
    /// <summary>Runs the program of a machine that has just started, on that machine's thread pool.</summary>
    Task RunAsync(SimMachine machine, Func<Task> main);

    /// <summary>Calls the entry point of an assembly in the current process; returns its exit code.</summary>
    Task<int> RunMainAsync(Assembly program, string[] arguments, bool hasOwnStatics);

    /// <summary>
    /// Returns the exit code of a machine whose function has returned: the result of the function's task, or else
    /// <see cref="Environment.ExitCode"/>.
    /// </summary>
    int ExitCodeOf(SimMachine machine);

    /// <summary>Evaluates an invariant between two steps, with the test's clocks, static fields and files.</summary>
    /// <returns>The result; also true if the invariant needs a lock that a stopped thread holds.</returns>
    bool Holds(Func<bool> invariant);

    /// <summary>The name of the machine that has an address; null for none.</summary>
    string? NameOf(IPAddress address);

    /// <summary>The real folder with the files of a machine.</summary>
    string FolderOf(SimMachine machine);

    /// <summary>The real location of a path that a machine's program uses.</summary>
    string PathOf(SimMachine machine, string path);

    /// <summary>Returns whether the process of a machine has a handler of SIGTERM.</summary>
    bool HandlesSigterm(SimMachine machine);

    /// <summary>Runs the current process's handlers of SIGTERM; false if none keeps it from ending.</summary>
    Task<bool> HandleSigtermAsync();

    /// <summary>Takes the sockets, files and locks from a machine whose process has just been killed.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="isSilent">True if its peers are not told.</param>
    void Killed(SimMachine machine, bool isSilent);

    /// <summary>Leaves of a machine's files what a power cut leaves.</summary>
    void CrashDisk(SimMachine machine);

    /// <summary>Called by each call of <see cref="SimWorld.Disturb"/> that may inject a fault.</summary>
    /// <param name="number">The number of the call within the execution, from 1.</param>
    /// <param name="options">The options of the call.</param>
    /// <param name="counts">Returns whether the calls of a machine are injection points.</param>
    /// <returns>
    /// A task that completes before the call at which the search aims a fault. Null if the search doesn't aim this
    /// disturbance.
    /// </returns>
    Task<ProgramCall>? BeginDisturbance(int number, DisturbanceOptions options, Func<SimMachine, bool> counts);

    /// <summary>Never returns if the caller runs in a process that has been killed.</summary>
    void HaltIfKilled();

    /// <summary>
    /// Completes before a call, which the search chooses, by which a machine sends something or changes a file.
    /// </summary>
    /// <param name="counts">Returns whether the calls of a machine count.</param>
    /// <returns>The machine that makes the call.</returns>
    Task<SimMachine> BeforeCallAsync(Func<SimMachine, bool> counts);
}
