using Vigil.Client;
using Vigil.Core;
using Vigil.Properties.Threads.Stores;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server;

namespace Vigil.Properties.Threads.Clients;

/// <summary>A member in memory, and a client of it.</summary>
internal sealed class ConnectedMember : IDisposable
{
    private readonly MemberAssembly _assembly;

    public ConnectedMember(bool mergesWatches = false, bool skipsBackoff = false, ServerLimits? limits = null)
    {
        var seams = new MemberSeams(
            TimeProvider.System, new OsEntropy(), new PoolSpawner(), static (task, e) => Environment.FailFast(task, e))
        {
            EncodesResponses = true,
        };
        var auth = new AuthOptions { BcryptCost = 4 };
        _assembly = new MemberAssembly(
            seams, new ServerIdentity(1, 1), Store, limits ?? new(), null, null, auth, CancellationToken.None);
        _assembly.Bind(Channel.Binder);
        var options = new VigilClientOptions
        {
            MergeWatches = mergesWatches,
            SharedEventsMax = 1,
            BackoffMin = ClientClock.Skipped,
            BackoffMax = ClientClock.Skipped,
            AttemptsMax = 20,
        };
        var clientTime = skipsBackoff ? Clock : seams.Time;
        Client = new VigilClient([Channel], options, clientTime, seams.Entropy, seams.Spawner);
    }

    public WatchableStore Store { get; } = new(SmallStore.Options);

    public InProcessChannel Channel { get; } = new();

    public VigilClient Client { get; }

    /// <summary>The clock of a client that skips its backoff.</summary>
    public ClientClock Clock { get; } = new();

    public void Dispose()
    {
        Client.Dispose();
        Channel.Dispose();
        _assembly.Dispose();
    }
}
