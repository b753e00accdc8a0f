namespace Vigil.Sim.Audit;

/// <summary>Describes the members of a <see cref="Fleet"/>.</summary>
/// <param name="Program">The program that each member runs.</param>
/// <param name="Members">The number of members.</param>
/// <param name="Directory">The directory for the members' data and logs. It is created if necessary.</param>
internal sealed record FleetOptions(ServerProgram Program, int Members, string Directory)
{
    /// <summary>Whether disposing the fleet deletes <see cref="Directory"/>.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>Whether the members reach each other through proxies, which can inject network faults.</summary>
    public bool HasPeerProxies { get; init; }

    /// <summary>Whether each member gets a disk that can be frozen. This needs root and loop devices.</summary>
    public bool HasDisks { get; init; }

    /// <summary>Assigns a free port.</summary>
    public Func<int> NextPort { get; init; } = Ports.Next;

    /// <summary>Describes members in a new temporary directory.</summary>
    public static FleetOptions Temporary(ServerProgram program, int members) =>
        new(program, members, System.IO.Directory.CreateTempSubdirectory("vigil-fleet-").FullName)
        {
            IsTemporary = true,
        };
}
