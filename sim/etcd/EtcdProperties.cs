using Grpc.Core;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>
/// Checks that a store or client library has linearizable revisions, gap-free watches and correct compaction errors.
/// </summary>
/// <remarks>
/// Several clients write, read, compact and watch concurrently, while their connections break. The workloads, the
/// faults and the oracle are those of Vigil's own properties. A violation fails the execution. The store must be empty
/// and at revision 1, unless it skips revisions. Nothing else may write to it. <see cref="SimulationResult.LeftOut"/>
/// lists the features that were not checked.
/// </remarks>
public static class EtcdProperties
{
    /// <summary>Checks gRPC services that implement etcd's API.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="bind">Binds the services of a new store. They run on a machine that never restarts.</param>
    /// <param name="options">The options, or <see langword="null"/> for the defaults.</param>
    public static Task CheckServicesAsync(
        SimWorld world, Action<ServiceBinderBase> bind, ConformanceOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(world);
        ArgumentNullException.ThrowIfNull(bind);
        var server = world.Start("server", process => process.Serve(bind));
        server.IsOfCheck = true;
        return BlackBoxCheck.RunAsync(new ServerSubject(world, server, connect: null), options);
    }

    /// <summary>Checks a machine that serves etcd's gRPC API. The check also kills and restarts the machine.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="server">The machine. Use <see cref="SimWorld.Disturb"/> to add further faults.</param>
    /// <param name="options">The options, or <see langword="null"/> for the defaults.</param>
    public static Task CheckServerAsync(SimWorld world, SimMachine server, ConformanceOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(world);
        ArgumentNullException.ThrowIfNull(server);
        return BlackBoxCheck.RunAsync(new ServerSubject(world, server, options?.Connect), options);
    }

    /// <summary>Checks your own store through an adapter. Use <see cref="SimWorld.Disturb"/> to add faults.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="connect">Returns the adapter of a client process.</param>
    public static Task CheckStoreAsync(SimWorld world, Func<MachineProcess, IEtcdAdapter> connect) =>
        CheckStoreAsync(world, connect, new ConformanceOptions());

    /// <summary>Checks your own store through an adapter, with the given options.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="connect">Returns the adapter of a client process.</param>
    /// <param name="options">The options.</param>
    public static Task CheckStoreAsync(
        SimWorld world, Func<MachineProcess, IEtcdAdapter> connect, ConformanceOptions options)
    {
        ArgumentNullException.ThrowIfNull(world);
        ArgumentNullException.ThrowIfNull(connect);
        var subject = new AdapterSubject(
            world, (name, serve) => world.Start(name, process => serve(process, connect(process))));
        return BlackBoxCheck.RunAsync(subject, options);
    }

    /// <summary>Checks your own client library against a simulated etcd, with faults.</summary>
    /// <param name="etcd">The simulated etcd.</param>
    /// <param name="connect">Returns the adapter of a client program.</param>
    /// <exception cref="InvalidOperationException">The store is not at revision 1.</exception>
    public static Task CheckClientAsync(SimEtcd etcd, Func<EtcdApp, IEtcdAdapter> connect) =>
        CheckClientAsync(etcd, connect, new ConformanceOptions());

    /// <summary>Checks your own client library against a simulated etcd, with the given options.</summary>
    /// <param name="etcd">The simulated etcd.</param>
    /// <param name="connect">Returns the adapter of a client program.</param>
    /// <param name="options">The options.</param>
    /// <exception cref="InvalidOperationException">The store is not at revision 1.</exception>
    public static Task CheckClientAsync(SimEtcd etcd, Func<EtcdApp, IEtcdAdapter> connect, ConformanceOptions options)
    {
        ArgumentNullException.ThrowIfNull(etcd);
        ArgumentNullException.ThrowIfNull(connect);
        return BlackBoxCheck.RunAsync(new ClientSubject(etcd, connect), options);
    }

    /// <summary>Declares a search of every state of gRPC services that implement etcd's API.</summary>
    /// <param name="create">Creates a new store, and returns the function that binds its services.</param>
    /// <param name="bounds">The bounds, or <see langword="null"/> for the defaults.</param>
    /// <param name="options">The options, or <see langword="null"/> for the defaults.</param>
    /// <example><c>EtcdProperties.StatesOfServices(_ => new MyStore().Bind).Check();</c></example>
    public static StateSearch StatesOfServices(
        Func<StateWorld, Action<ServiceBinderBase>> create,
        WatchBounds? bounds = null,
        ConformanceOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(create);
        return new WatchSearch(bounds ?? new(), ForStates(options))
            .Declare(world => (create(world), AdapterFeatures.All));
    }

    /// <summary>Declares a search of every state of your own store, through an adapter.</summary>
    /// <param name="create">Creates a new store, and returns its adapter.</param>
    /// <param name="bounds">The bounds, or <see langword="null"/> for the defaults.</param>
    /// <param name="options">The options, or <see langword="null"/> for the defaults.</param>
    public static StateSearch StatesOfStore(
        Func<StateWorld, IEtcdAdapter> create, WatchBounds? bounds = null, ConformanceOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(create);
        return new WatchSearch(bounds ?? new(), ForStates(options)).Declare(world =>
        {
            var adapter = create(world);
            return (new AdapterServices(adapter).Bind, adapter.Features & ~AdapterServices.Impossible);
        });
    }

    private static ConformanceOptions ForStates(ConformanceOptions? options) =>
        options is { SkipsRevisions: true } or { CompactsItself: true }
            ? throw new ArgumentException(
                "A search of states needs a store that neither skips revisions nor compacts by itself. Turn those "
                + "behaviors off in the store and in the options, or use a search of executions.",
                nameof(options))
            : options ?? new();
}
