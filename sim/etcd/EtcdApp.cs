using Grpc.Core;
using Vigil.Client;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Represents one run of a client program, and provides its connections to a <see cref="SimEtcd"/>.</summary>
public sealed class EtcdApp
{
    private readonly SimWorld _world;
    private readonly IReadOnlyList<string> _members;

    internal EtcdApp(SimWorld world, IReadOnlyList<string> members, MachineProcess process) =>
        (_world, _members, Process) = (world, members, process);

    /// <summary>Gets a client that has the default options and can connect to all members.</summary>
    public VigilClient Client => field ??= Connect(new VigilClientOptions());

    /// <summary>Gets an invoker for generated gRPC clients. It sends calls to the members in turn.</summary>
    public CallInvoker Invoker => field ??= new RoundRobinInvoker(ConnectToEachMember(Process.MaxReceiveMessageSize));

    /// <summary>Gets the URL of each member, for any gRPC client that opens sockets.</summary>
    /// <exception cref="InvalidOperationException">The test runs in fast mode.</exception>
    public IReadOnlyList<string> Urls
    {
        get
        {
            _world.HostFor(nameof(Urls));
            return [.. _members.Select(Http2Endpoint.UrlOf)];
        }
    }

    /// <summary>Gets the virtual clock. In fast mode, all delays and timers must use this clock.</summary>
    public TimeProvider Clock => _world.Host is null ? Process.Clock : SocketClients.Clock;

    /// <summary>Gets the process, which can start tasks and add lines to the trace.</summary>
    public MachineProcess Process { get; }

    /// <summary>Gets a value indicating whether this run of the program is still alive.</summary>
    /// <remarks>
    /// The value is <see langword="false"/> after a crash. The next run of the program gets a new instance.
    /// </remarks>
    public bool IsRunning => Process.Process.IsAlive;

    /// <summary>Creates a client that has the specified options and can connect to all members.</summary>
    public VigilClient Connect(VigilClientOptions options)
    {
        var client = _world.Host is null
            ? new VigilClient(ConnectToEachMember(), options, Clock, Process, Process)
            : SocketClients.Connect(Urls, options);
        client.WatchObserver = new WatchRestarts(_world, Process.Name);
        return client;
    }

    /// <summary>Returns a new connection to each member.</summary>
    /// <param name="maxReceiveBytes">The limit for responses in fast mode. Vigil's client has none.</param>
    internal CallInvoker[] ConnectToEachMember(int? maxReceiveBytes = null) => _world.Host is null
        ? [.. _members.Select(member => Process.ConnectWithLimit(member, maxReceiveBytes))]
        : [.. Urls.Select(SocketClients.Open)];
}
