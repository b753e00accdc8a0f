using Vigil.Raft;

namespace Vigil.Sim.Harness;

/// <summary>The seeded bug (mutant) that an execution runs with.</summary>
/// <param name="Name">The name of its file in <c>sim/mutants/patches</c>; null or empty for none.</param>
/// <param name="Option">The setting that causes the bug, if the bug is not a patch.</param>
internal readonly record struct ActiveMutant(string? Name, BugOption Option = BugOption.None)
{
    /// <summary>
    /// How linearizable reads are confirmed. Any mode but <see cref="ReadMode.Safe"/> is a mutant, because clocks
    /// drift and processes are paused.
    /// </summary>
    public ReadMode Reads => Option == BugOption.LeaseReads ? ReadMode.Lease : ReadMode.Safe;

    /// <summary>Switches the bug on in this execution context, until the result is disposed of.</summary>
    /// <exception cref="InvalidOperationException">This build has no such bug.</exception>
    public IDisposable? SwitchOn() => Name is null or "" || Option != BugOption.None ? null : SwitchOn(Name);

    /// <summary>Switches a bug on in this execution context, until the result is disposed of.</summary>
    /// <param name="name">The name of its patch.</param>
    /// <exception cref="InvalidOperationException">This build has no such bug.</exception>
    public static IDisposable SwitchOn(string name) => (MutantSwitch.Find()
        ?? throw new InvalidOperationException($"{name} needs the build with seeded bugs.")).SwitchOn(name);
}
