using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A process that uses the client library and opens a new session whenever it loses one.</summary>
/// <remarks>
/// All workers share a namespace. Some use a namespaced client, and the others add the prefix to each name.
/// </remarks>
internal sealed class RecipeWorker
{
    /// <summary>The prefix of all keys.</summary>
    public const string Namespace = "ns/";

    /// <summary>The value of the keys that no recipe owns.</summary>
    public const string Neighbor = "neighbor";

    private static readonly string[] NeighborSuffixes =
        ["s/write/other", "/settings", "/2024-10", "/write/1", "/failed/694d9fa880a84203-1"];

    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SimWorld _world;
    private readonly VigilCluster _cluster;
    private readonly MachineProcess _process;
    private readonly string _prefix;

    public RecipeWorker(SimWorld world, VigilCluster cluster, MachineProcess process, int number)
    {
        _world = world;
        _cluster = cluster;
        _process = process;
        Number = number;
        var options = new VigilClientOptions { RoundRobin = world.Choose("round robin", 2) == 1, AttemptsMax = 5 };
        var pacing = new Pacing(process.Process, options, cluster.Names.Count, (law, why) => world.Fail(law.Name, why))
        {
            AllRetriesUnlimited = true,
        };
        var client = new VigilClient(
            [.. cluster.Connect(process).Select(member => new PacedInvoker(member, pacing))],
            options,
            process.Clock,
            process,
            process);
        _prefix = world.Choose("namespace", 2) == 1 ? "" : Namespace;
        Client = _prefix.Length == 0 ? client.WithNamespace(Namespace) : client;
    }

    /// <summary>The index of the worker, from 0.</summary>
    public int Number { get; }

    public string Name => _process.Name;

    public VigilClient Client { get; }

    /// <summary>Whether a failure is transient, so that users are expected to retry.</summary>
    public static bool IsPassing(Exception failure) => failure is SessionLostException
        or RpcException { StatusCode: StatusCode.Unavailable or StatusCode.DeadlineExceeded }
        || (failure is RpcException refusal
            && (EtcdErrors.RequestTooManyRequests.Is(refusal) || StatusCheck.IsOfLearner(refusal)));

    /// <summary>Returns a shared name in the form that this worker's client needs.</summary>
    public string Shared(string name) => _prefix + name;

    /// <summary>Opens a session whose journal is in the shared namespace.</summary>
    public Task<Session> OpenSessionAsync()
    {
        var options = new SessionOptions { TimeToLive = Ttl };
        return Session.OpenAsync(
            Client, options with { JournalPrefix = Shared(options.JournalPrefix) }, CancellationToken.None);
    }

    /// <summary>Repeats an action, opening as many sessions as necessary.</summary>
    /// <param name="times">The number of times.</param>
    /// <param name="work">The action, which is retried after transient failures.</param>
    /// <param name="mayShare">Whether two tasks may run the action at once, in the same session.</param>
    public async Task RepeatAsync(int times, Func<Session, Task> work, bool mayShare = false)
    {
        var shares = mayShare && _world.Choose("shares", 3) == 2;
        while (times > 0)
        {
            try
            {
                var session = await OpenSessionAsync();
                _ = _world.Test.Spawn("session check", () => CheckLostFirstAsync(session));
                try
                {
                    for (; times > 0; times--)
                    {
                        await (shares ? Task.WhenAll(work(session), work(session)) : work(session));
                        await CompactAsync();
                    }

                    await WaitForWithdrawalAsync(session);
                }
                catch (SessionLostException e) when (!session.IsLost && !_cluster.HasDrift)
                {
                    _world.Fail(
                        VigilCluster.Progress, $"the session of {Name} is alive, but a call failed: {e.Message}");
                    throw;
                }
                finally
                {
                    await CloseAsync(session);
                }
            }
            catch (Exception e) when (IsPassing(e))
            {
                if (_cluster.IsCalm)
                {
                    _world.Fail(VigilCluster.Progress, $"without a fault, {Name} got: {e.Message}");
                }

                await _process.Delay(Second);
            }
        }
    }

    /// <summary>Writes a key that must not disturb the recipe, though it begins with the recipe's name.</summary>
    public Task PutNeighborAsync(string name)
    {
        var key = Shared(name + NeighborSuffixes[_world.Choose("neighbor", NeighborSuffixes.Length)]);
        return RepeatAsync(() => Client.PutAsync(key, Neighbor, CancellationToken.None));
    }

    /// <summary>Unless clocks drift, a session knows that it is lost before any member revokes its lease.</summary>
    private async Task CheckLostFirstAsync(Session session)
    {
        for (List<Core.WatchableStore> had = []; !_cluster.HasDrift && !session.IsLost; await _world.Delay(Second / 2))
        {
            if (had.Exists(store => store.FindGrant(session.LeaseId) is null))
            {
                _world.Fail("Exclusive", $"the lease of {Name} has ended, but its session is not lost");
            }

            had = [.. _cluster.Stores.Where(store => store.FindGrant(session.LeaseId) is not null)];
        }
    }

    /// <summary>Sometimes compacts the history that other workers are about to watch or read.</summary>
    private async Task CompactAsync()
    {
        try
        {
            if (_world.Choose("compacts", 6) == 5)
            {
                var put = await Client.PutAsync(Shared("compacted"), "", CancellationToken.None);
                await Client.CompactAsync(put.Header.Revision, CancellationToken.None);
            }
        }
        catch (RpcException e) when (EtcdErrors.Compacted.Is(e) || IsPassing(e))
        {
            // Nothing depends on it.
        }
    }

    /// <summary>
    /// Waits until a session that holds nothing has no key but its journal. Closing it would remove a forgotten claim,
    /// which blocks everybody for as long as a real session lasts.
    /// </summary>
    private async Task WaitForWithdrawalAsync(Session session)
    {
        while ((await Client.GetLeaseAsync(session.LeaseId, withKeys: true, CancellationToken.None)).Keys
            .Any(static key => !key.ToStringUtf8().Contains("vigil.sessions/", StringComparison.Ordinal)))
        {
            await _process.Delay(Second);
        }

        if (session.IsLost && _cluster.IsCalm)
        {
            _world.Fail(VigilCluster.Progress, $"without a fault, {Name} lost its session");
        }
    }

    /// <summary>Closes a session and checks that whatever it held is released immediately.</summary>
    private async Task CloseAsync(Session session)
    {
        var begin = _cluster.Now;
        await session.DisposeAsync();
        if (!session.IsLost)
        {
            _world.Fail("Released", $"{Name} closed a session, but it has not ended");
        }

        // If closing took longer, no server could be reached and the lease may be left to expire.
        var stores = _cluster.Stores.ToList();
        if (_cluster.Now - begin < Ttl / 2 && stores.TrueForAll(store => store.FindLease(session.LeaseId) is not null)
            && stores.Count == _cluster.Names.Count)
        {
            _world.Fail("Released", $"{Name} closed a session, but its lease still exists");
        }
    }

    /// <summary>Retries an action until it has no transient failure.</summary>
    public async Task<T> RepeatAsync<T>(Func<Task<T>> work)
    {
        while (true)
        {
            try
            {
                return await work();
            }
            catch (Exception e) when (IsPassing(e))
            {
                await _process.Delay(Second);
            }
        }
    }

    /// <summary>Pauses, until a few latencies after a whole second: so the calls of workers often overlap.</summary>
    /// <param name="maxSeconds">The exclusive maximum.</param>
    public Task RestAsync(int maxSeconds) => _world.Choose("rest", maxSeconds) is > 0 and var seconds
        ? _process.Delay(TimeSpan.FromSeconds(seconds, _world.Choose("late", 20) - _cluster.Now.Milliseconds))
        : Task.CompletedTask;

    /// <summary>Creates a token that is canceled after a random number of seconds; at least 1.</summary>
    public CancellationTokenSource Timeout(int maxSeconds) =>
        new((1 + _world.Choose("patience", maxSeconds)) * Second, _process.Clock);
}
