using System.Reflection;
using Grpc.Core;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Testing;

/// <summary>
/// Represents one run of a simulated machine's program. Provides its clock, random numbers, tasks, and gRPC services
/// and clients.
/// </summary>
/// <remarks>
/// In fast mode, the program must get the time from <see cref="Clock"/>, and every await must resume in its original
/// context. Do not use <c>ConfigureAwait(false)</c>, <c>Task.Run</c>, threads or real timers. Code that escapes the
/// simulation fails the execution.
/// <para>
/// In a <c>[Simulated]</c> test, the program can be unmodified code. It then uses ordinary files and sockets instead of
/// <see cref="Disk"/>, <see cref="Serve"/> and <see cref="Connect"/>.
/// </para>
/// </remarks>
public sealed class MachineProcess : ISpawner, IEntropy
{
    private readonly SimWorld _world;
    private readonly SimProcess _process;
    private SimServer? _server;

    internal MachineProcess(SimWorld world, SimProcess process)
    {
        _world = world;
        _process = process;
        Disk = new SimDisk(process, process.Disk);
    }

    /// <summary>Gets the name of the machine.</summary>
    public string Name => _process.Name;

    /// <summary>Gets the machine's clock and timers, which run in virtual time.</summary>
    public TimeProvider Clock => _process.Clock;

    /// <summary>Gets the machine's disk, which keeps its files when the program restarts.</summary>
    /// <remarks>After <see cref="SimMachine.CutPower"/>, data that was not synced can be lost.</remarks>
    public IDisk Disk { get; }

    /// <summary>
    /// Gets or sets the size in bytes of the largest gRPC message that this process accepts, or <see langword="null"/>
    /// for no limit. The default is 4 MiB, as in grpc-dotnet.
    /// </summary>
    /// <remarks>
    /// Set it before you call <see cref="Serve"/> or <see cref="Connect"/>. A call with a larger message fails with
    /// <see cref="StatusCode.ResourceExhausted"/>.
    /// </remarks>
    public int? MaxReceiveMessageSize { get; set; } = Codec.DefaultMaxReceiveBytes;

    internal SimProcess Process => _process;

    /// <summary>What <see cref="RunMainAsync"/> has returned; null before.</summary>
    internal int? ExitCode { get; private set; }

    /// <summary>
    /// Runs the <c>Main</c> method or the top-level statements of a program, and waits for its foreground threads.
    /// </summary>
    /// <remarks>After this call, the process exits when the machine's function returns.</remarks>
    /// <param name="program">The program's assembly.</param>
    /// <param name="arguments">The command-line arguments.</param>
    /// <param name="hasOwnStatics">
    /// <see langword="true"/> to reload the program and all its packages, so that even the packages of the platform,
    /// such as EF Core, have new static fields. The code is compiled again, which is much slower.
    /// </param>
    /// <returns>The exit code of the program.</returns>
    /// <exception cref="ArgumentException">The assembly has no entry point.</exception>
    /// <exception cref="InvalidOperationException">The test runs in fast mode.</exception>
    public async Task<int> RunMainAsync(Assembly program, string[] arguments, bool hasOwnStatics = false)
    {
        ArgumentNullException.ThrowIfNull(program);
        ArgumentNullException.ThrowIfNull(arguments);
        ExitCode = await _world.HostFor(nameof(RunMainAsync)).RunMainAsync(program, arguments, hasOwnStatics);
        return ExitCode.Value;
    }

    /// <summary>Serves gRPC services on this machine.</summary>
    /// <remarks>
    /// For example: <c>process.Serve(server => Locks.BindService(server, service))</c>. Each gRPC call runs as a task
    /// of this process. Call this method again to add more services.
    /// </remarks>
    /// <param name="bind">A function that binds the generated services.</param>
    public void Serve(Action<ServiceBinderBase> bind)
    {
        ArgumentNullException.ThrowIfNull(bind);
        _server ??= new SimServer(_process) { OnFailure = (method, failure) => _world.Threw(Name, method, failure) };
        _server.MaxReceiveBytes = MaxReceiveMessageSize;
        bind(_server);
        _world.Network.Listen(_server);
    }

    /// <summary>
    /// Returns a call invoker for another machine, which you pass to a generated gRPC client instead of a channel.
    /// </summary>
    /// <remarks>For example: <c>new Locks.LocksClient(process.Connect("server"))</c>.</remarks>
    /// <param name="machine">
    /// The name of the machine to call. If no machine with that name is serving, calls fail with
    /// <see cref="StatusCode.Unavailable"/>.
    /// </param>
    public CallInvoker Connect(string machine) => ConnectWithLimit(machine, MaxReceiveMessageSize);

    /// <summary>Connects a client that has its own limit for responses, such as Vigil's; null for none.</summary>
    internal CallInvoker ConnectWithLimit(string machine, int? maxReceiveBytes)
    {
        var invoker = _world.Network.Connect(_process, machine);
        invoker.MaxReceiveBytes = maxReceiveBytes;
        return invoker;
    }

    /// <summary>
    /// Starts a concurrent task in this process. If the task throws an exception, the execution fails.
    /// </summary>
    public Task Spawn(string name, Func<Task> body) => _process.Spawn(name, body);

    /// <inheritdoc/>
    public int Next(string site, int bound) => _process.Next(site, bound);

    /// <summary>Returns a task that completes after a delay on this machine's virtual clock.</summary>
    public Task Delay(TimeSpan time) => Task.Delay(time, _process.Clock, CancellationToken.None);

    /// <summary>Adds a line to the trace.</summary>
    /// <remarks>The text is part of the execution's hash, so it must be deterministic.</remarks>
    public void Note(string text) => _world.Note(Name, text);
}
