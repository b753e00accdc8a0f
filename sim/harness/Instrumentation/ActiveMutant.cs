using Vigil.Raft;
using Vigil.Sim.Harness.Mutation;

namespace Vigil.Sim.Harness.Instrumentation;

/// <summary>The deliberate bug (mutant) that an execution runs with.</summary>
/// <param name="Name">The name of one of the <see cref="DeliberateBugs"/>; null or empty for none.</param>
internal readonly record struct ActiveMutant(string? Name)
{
    /// <summary>
    /// How linearizable reads are confirmed. Any mode but <see cref="ReadMode.Safe"/> is a mutant, because clocks
    /// drift and processes are paused.
    /// </summary>
    public ReadMode Reads =>
        DeliberateBugs.OfSweep(Name)?.Option == BugOption.LeaseReads ? ReadMode.Lease : ReadMode.Safe;

    /// <summary>
    /// Finds a mutant of the sweeps by name. An empty name means no mutant; null is returned for an unknown name.
    /// </summary>
    public static ActiveMutant? Find(string name) =>
        name.Length == 0 || DeliberateBugs.OfSweep(name) is not null ? new ActiveMutant(name) : null;

    /// <summary>The same for any bug of this build, whichever search its header names.</summary>
    public static ActiveMutant? FindAny(string name) =>
        MutantSwitch.Find()?.Names.Contains(name) == true ? new ActiveMutant(name) : Find(name);

    /// <summary>Switches the bug on in this execution context, until the result is disposed of.</summary>
    /// <exception cref="InvalidOperationException">This build has no such bug.</exception>
    public IDisposable? SwitchOn() =>
        Name is null or "" || DeliberateBugs.OfSweep(Name) is { Option: not BugOption.None } ? null : SwitchOn(Name);

    /// <summary>Switches a bug on in this execution context, until the result is disposed of.</summary>
    /// <param name="name">The name of its patch.</param>
    /// <exception cref="InvalidOperationException">This build has no such bug.</exception>
    public static IDisposable SwitchOn(string name) => (MutantSwitch.Find()
        ?? throw new InvalidOperationException($"{name} needs the build with deliberate bugs.")).SwitchOn(name);
}
