using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;

namespace Vigil.Properties.Support;

/// <summary>A concurrent case of a property: what the clients do, and which faults occur.</summary>
/// <param name="Workload">The clients' scripts, the faults and the settings.</param>
internal sealed record Case(Workload Workload)
{
    /// <summary>Creates a case from its parts.</summary>
    /// <param name="clients">The steps of each client. The clients run concurrently.</param>
    /// <param name="faults">The faults, which occur one after another while the clients run.</param>
    /// <param name="world">The settings of the simulation; null for <see cref="Worlds.Usual"/>.</param>
    public Case(IEnumerable<IEnumerable<ScriptStep>> clients, IEnumerable<FaultStep> faults, WorldOptions? world = null)
        : this(Combine([.. clients.DefaultIfEmpty([]).Select(steps => new ClientScript([.. steps]))], faults, world))
    {
    }

    /// <summary>Runs the production clients, services and store on the simulated network.</summary>
    /// <param name="scheduler">The strategies of a scheduler, one of which orders the steps.</param>
    /// <param name="schedules">The number of executions, each with its own order.</param>
    public Executions Simulate(IReadOnlyList<Strategy> scheduler, int schedules = 1) =>
        new(new CaseRunner(SingleServer.WithDiskIfNeeded(Workload), scheduler, schedules));

    /// <summary>The case as FsCheck prints it.</summary>
    public override string ToString() => CSharpLiteral.Write(Workload, indent: 0);

    /// <summary>Faults are generated without the number of clients, so their victims wrap around.</summary>
    private static Workload Combine(List<ClientScript> clients, IEnumerable<FaultStep> faults, WorldOptions? world) =>
        new(
            world ?? Worlds.Usual,
            clients,
            [.. faults.Select(one => one.Client < 0 ? one : one with { Client = one.Client % clients.Count })]);
}
