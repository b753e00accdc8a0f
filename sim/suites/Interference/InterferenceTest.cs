using Grpc.Core.Interceptors;
using Vigil.Client;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Another party changes the store, the permissions or the process between two calls of one operation of the client
/// library. Faults at random times seldom hit such a gap.
/// </summary>
internal sealed class InterferenceTest
{
    /// <summary>The quota of the server, which a few large values fill.</summary>
    public const int QuotaBytes = 400 << 10;

    /// <summary>The time in which a client reacts to a change.</summary>
    public static readonly TimeSpan Soon = TimeSpan.FromSeconds(10);

    private static readonly (string Name, Func<InterferenceTest, Task> RunAsync)[] All =
    [
        ("ChangedPages", ReadInterference.ChangePagesAsync),
        ("FailingPages", ReadInterference.FailPagesAsync),
        ("ReplacedKey", ReadInterference.ReplaceKeyAsync),
        ("DeniedCache", ReadInterference.DenyCacheAsync),
        ("DeniedRelease", SessionInterference.DenyReleaseAsync),
        ("RejectedRetry", SessionInterference.RejectRetryAsync),
        ("MissingLease", SessionInterference.UseMissingLeaseAsync),
        ("DeletedHold", SessionInterference.DeleteHoldAsync),
        ("HeldItems", SessionInterference.HoldAllItemsAsync),
        ("FailingItem", QueueInterference.FailItemAsync),
        ("FullQueue", QueueInterference.DrainFullStoreAsync),
        ("CrowdedQueue", static test => QueueInterference.CrowdAsync(test, 4, 24, test.Draw.Below("backlog", 2) == 1)),
        ("DisposalInOutage", LifetimeInterference.DisposeInOutageAsync),
        ("PausedHolder", LifetimeInterference.PauseHolderAsync),
        ("DisposedClient", LifetimeInterference.DisposeClientAsync),
        ("ExpiredTokens", TokenInterference.ExpireAsync),
    ];

    private InterferenceTest(SimWorld world)
    {
        (World, Draw) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var cluster = SimCluster.Start(
            world, new(), static plan => plan with { Store = new(), Limits = new() { QuotaBytes = QuotaBytes } });
        Server = cluster.InMemory ?? throw Invariant.Unreachable("The default options have no members.");
        Process = world.Scheduler.NewProcess("client");
        Process.OnFailure = (task, failure) => world.Threw("the client", task, failure);
        Client = Connect();
        Other = new VigilClient(
            [world.Network.Connect(world.Test, Server.Name)], new(), world.Clock, world.Test, world.Test);
    }

    /// <summary>The scenarios by name.</summary>
    public static IReadOnlyDictionary<string, Func<SimWorld, Task>> Scenarios { get; } = All.ToDictionary(
        static one => one.Name, static Func<SimWorld, Task> (one) => world => RunAsync(world, one.RunAsync));

    public SimWorld World { get; }

    public WorkloadRandom Draw { get; }

    public MemoryHost Server { get; }

    /// <summary>The process of <see cref="Client"/>, in which a scenario runs.</summary>
    public SimProcess Process { get; }

    /// <summary>The client under test. Its unary calls pass <see cref="Hook"/>.</summary>
    public VigilClient Client { get; }

    public UnaryHook Hook { get; } = new();

    /// <summary>The client of the other party.</summary>
    public VigilClient Other { get; }

    /// <summary>Runs one execution of any scenario.</summary>
    public static Task RunAsync(SimWorld world) => RunAsync(world, All[world.Choose("scenario", All.Length)].RunAsync);

    /// <summary>Waits for an operation, and returns its exception; null if it has succeeded.</summary>
    public static async Task<Exception?> FailureOfAsync(Task operation)
    {
        await Task.WhenAny(operation);
        return operation.IsCanceled ? new TaskCanceledException(operation) : operation.Exception?.InnerException;
    }

    /// <summary>Creates a client like <see cref="Client"/>, with another connection.</summary>
    public VigilClient Connect(VigilClientOptions? options = null) => new(
        [World.Network.Connect(Process, Server.Name).Intercept(Hook)],
        options ?? new(),
        Process.Clock,
        Process,
        Process);

    /// <summary>Requires that an operation throws an exception of a type.</summary>
    public async Task RequireAsync<TException>(string operation, Task running)
        where TException : Exception
    {
        var failure = await FailureOfAsync(running);
        World.Check(
            failure is TException,
            $"Expected {typeof(TException).Name} from {operation}, but got {failure?.GetType().Name ?? "a result"}.");
    }

    /// <summary>Runs one execution of a scenario.</summary>
    public static Task RunAsync(SimWorld world, Func<InterferenceTest, Task> scenario)
    {
        var test = new InterferenceTest(world);
        return test.Process.Spawn("main", () => scenario(test));
    }
}
