using System.ComponentModel;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Etcd;

/// <summary>The <c>[EtcdProperty]</c> attribute of one version of xunit. Don't use this type in your code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IEtcdProperty
{
    /// <summary>Gets the number of members, or 0 for both 1 and 3.</summary>
    int Members { get; }

    /// <summary>Gets a value indicating whether the clients start on simulated machines.</summary>
    bool OnMachines { get; }

    /// <summary>Gets the faults to inject.</summary>
    EtcdFaults Faults { get; }

    /// <summary>Gets a value indicating whether the members are as weak as etcd.</summary>
    bool WeakAsEtcd { get; }

    /// <summary>Gets the virtual time that clients get to recover, in seconds.</summary>
    int SettleSeconds { get; }

    /// <summary>Gets the number of executions, or 0 for the default.</summary>
    int Executions { get; }

    /// <summary>Gets the seed of the first execution.</summary>
    ulong Seed { get; }

    /// <summary>Gets the search strategy.</summary>
    Strategy Strategy { get; }

    /// <summary>Gets the types whose static members provide FsCheck arbitraries.</summary>
    IReadOnlyList<Type> Arbitraries { get; }

    /// <summary>Returns a constructor argument, or for xunit's output helper a helper that writes lines.</summary>
    object? RedirectOutput(object? argument, Action<string> writeLine);

    /// <summary>Runs the asynchronous setup of an instance of the test class, if it has any.</summary>
    Task InitializeAsync(object? instance);

    /// <summary>Runs the asynchronous cleanup of an instance of the test class, if it has any.</summary>
    Task CleanUpAsync(object? instance);
}
