using Grpc.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>An adapter on the machine of each client.</summary>
/// <remarks>
/// The check calls each adapter over a network of its own. Its faults therefore break calls and watches, whatever
/// transport the adapter uses.
/// </remarks>
/// <param name="world">The world of the execution.</param>
/// <param name="start">Starts a machine with a name, which passes its process and its adapter to a callback.</param>
internal class AdapterSubject(SimWorld world, Func<string, Action<MachineProcess, IEtcdAdapter>, SimMachine> start)
    : Subject(world)
{
    private readonly List<SimMachine> _machines = [];

    /// <inheritdoc/>
    public override SimNetwork Network { get; } = new(world.Scheduler, new());

    /// <inheritdoc/>
    public override (AdapterFeatures, string) Impossible => (AdapterServices.Impossible, "an adapter has no such call");

    /// <inheritdoc/>
    public override IEnumerable<SimProcess> Processes => _machines.Select(static machine => machine.Process);

    /// <inheritdoc/>
    public override async Task<(SimProcess, CallInvoker)> ConnectAsync(int client)
    {
        var machine = start(NameOf(client), Serve);
        machine.IsOfCheck = true;
        _machines.Add(machine);
        var caller = World.Scheduler.NewProcess($"check-{client}");
        caller.OnFailure = (task, failure) => World.Threw(caller.Name, task, failure);
        await machine.Completion;
        return (caller, Network.Connect(caller, machine.Name));
    }

    /// <inheritdoc/>
    public override SimProcess TargetOf(FaultStep fault) => _machines[Math.Max(0, fault.Client)].Process;

    private void Serve(MachineProcess process, IEtcdAdapter adapter)
    {
        Features &= adapter.Features;
        var server = new SimServer(process.Process)
        {
            OnFailure = (method, failure) => World.Threw(process.Name, method, failure),
        };
        new AdapterServices(adapter).Bind(server);
        Network.Listen(server);
    }
}
