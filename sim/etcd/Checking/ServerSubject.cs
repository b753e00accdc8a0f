using Grpc.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>A machine that serves etcd's gRPC API.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="server">The machine.</param>
/// <param name="connect">Connects a client; null for a simulated gRPC connection.</param>
internal sealed class ServerSubject(SimWorld world, SimMachine server, Func<MachineProcess, CallInvoker>? connect)
    : Subject(world)
{
    /// <inheritdoc/>
    public override (AdapterFeatures, string) Impossible =>
        (server.IsOfCheck ? AdapterFeatures.Restarts : AdapterFeatures.None, "only CheckServerAsync restarts a server");

    /// <inheritdoc/>
    public override IEnumerable<SimProcess> Processes => [server.Process];

    /// <inheritdoc/>
    public override IEnumerable<string> Abandoned =>
        Network.ServerOf(server.Name) is { Process.IsAlive: true } listener ? listener.Abandoned : [];

    /// <inheritdoc/>
    public override async Task<(SimProcess, CallInvoker)> ConnectAsync(int client)
    {
        CallInvoker? invoker = null;
        var machine = World.Start(NameOf(client), process =>
        {
            // Like etcd's clients, the check accepts responses of any size.
            process.MaxReceiveMessageSize = null;
            invoker = connect?.Invoke(process) ?? process.Connect(server.Name);
        });
        machine.IsOfCheck = true;
        await machine.Completion;
        return (machine.Process, invoker ?? throw new InvalidOperationException($"{machine.Name} was killed."));
    }

    /// <inheritdoc/>
    public override SimProcess TargetOf(FaultStep fault) => server.Process;

    /// <inheritdoc/>
    public override void Restart(FaultStep fault, bool isSilent) => server.Restart(isSilent);
}
