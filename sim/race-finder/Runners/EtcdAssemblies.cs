namespace Vigil.Sim.RaceFinder;

/// <summary>Identifies the assemblies of the simulated etcd, in tests that use Vigil.Simulation.Etcd.</summary>
/// <remarks>Its server is part of the simulated environment, and runs on the seams of the simulator.</remarks>
/// <param name="tests">The path of the test assembly.</param>
internal sealed class EtcdAssemblies(string tests)
{
    private const string Etcd = "Vigil.Simulation.Etcd";

    /// <remarks>Vigil's suites also bring the assembly to the tests that must preempt the server.</remarks>
    private readonly bool _isUsed =
        IsBeside(tests, Etcd) && (!IsBeside(tests, "Vigil.Suites") || TestLoadContext.References(tests, Etcd));

    /// <summary>Whether the server and the simulator must use the same copy of an assembly.</summary>
    public bool IsShared(string name) => _isUsed && name is "Vigil.Seams" or "Grpc.Core.Api";

    /// <summary>Whether an assembly belongs to the server, whose steps must not be preempted.</summary>
    public bool IsServer(string name) => _isUsed && name is Etcd or "Vigil.Harness" or "Vigil.Model"
        or "Vigil.Api" or "Vigil.Core" or "Vigil.Raft" or "Vigil.Storage" or "Vigil.Replica" or "Vigil.Server";

    private static bool IsBeside(string tests, string assembly) =>
        File.Exists(Path.Combine(Path.GetDirectoryName(tests) ?? "", $"{assembly}.dll"));
}
