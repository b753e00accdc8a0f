using System.Globalization;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client.Concurrency;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests recipes with exclusive or shared ownership. Workers with exclusive ownership write protected keys, and
/// no write with an older fencing number may follow one with a newer number, even if clocks drift.
/// </summary>
internal sealed class OwnershipScenario(SimWorld world, VigilCluster cluster, RecipeKind kind) : IRecipeScenario
{
    private const string Name = "r/held";
    private const string Guarded = "guarded/";
    private const int Places = 2;

    private readonly Holders _holders = new(
        world,
        cluster,
        kind switch
        {
            RecipeKind.Semaphore => Places,
            RecipeKind.ReaderWriterLock => int.MaxValue,
            _ => 1,
        });

    private int _writes;
    private int _nestedLocks;

    /// <summary>The token of the latest leader that led for so long that an observer must have seen it.</summary>
    private long _settledLeader;

    public async Task WorkAsync(RecipeWorker worker)
    {
        await worker.PutNeighborAsync(Name);
        if (worker.Number == 1 && kind == RecipeKind.Mutex && cluster.IsCalm && world.Runs("revoke a waiter"))
        {
            await worker.RepeatAsync(times: 1, owner => RevokeWaiterAsync(worker, owner));
        }

        await (worker.Number == 0 && kind == RecipeKind.Election
            ? worker.RepeatAsync(times: 1, session => ListenAsync(worker, session))
            : worker.RepeatAsync(1 + world.Choose("times", 3), session => HoldAsync(worker, session), mayShare: true));
    }

    public void Check(StoreReader store)
    {
        var fences = store.ReadAll(Guarded).Select(text => long.Parse(text, CultureInfo.InvariantCulture)).ToArray();
        for (var i = 1; i < fences.Length; i++)
        {
            if (fences[i] < fences[i - 1])
            {
                world.Fail("Fenced", $"a write with token {fences[i]} came after one with {fences[i - 1]}");
            }
        }

        if (store.ReadAll(Name + "/").Count > 0)
        {
            world.Fail("Released", "all workers have ended, but a claim remains");
        }
    }

    /// <summary>A waiter whose lease was revoked does not get the lock, though it doesn't know of that yet.</summary>
    private async Task RevokeWaiterAsync(RecipeWorker worker, Session owner)
    {
        var name = worker.Shared("r/revoked");
        await using var waiter = await Session.OpenAsync(worker.Client, CancellationToken.None);
        var held = await new DistributedMutex(owner, name).LockAsync(CancellationToken.None);
        var waiting = new DistributedMutex(waiter, name).LockAsync(CancellationToken.None);
        await worker.RestAsync(3);
        await worker.Client.RevokeLeaseAsync(waiter.LeaseId, CancellationToken.None);
        await held.DisposeAsync();
        if ((await Task.WhenAny(waiting)).Exception?.InnerException is not SessionLostException)
        {
            world.Fail("Exclusive", $"a waiter has lost its lease, and its call is {waiting.Status}");
        }
    }

    private async Task HoldAsync(RecipeWorker worker, Session session)
    {
        var isAlone = kind != RecipeKind.Semaphore
            && (kind != RecipeKind.ReaderWriterLock || world.Choose("writes", 2) == 1);

        // The lock with a nested name is another lock, so the worker must not wait for itself.
        var nested = new DistributedMutex(session, worker.Shared($"{Name}/{_nestedLocks++}"));
        await using var other = world.Choose("nests", 4) == 3 ? await nested.LockAsync(CancellationToken.None) : null;

        // A worker that gives up and asks again would hide a wait that never ends.
        using var timeout = world.Choose("gives up", 2) == 1 ? worker.Timeout(20) : new CancellationTokenSource();
        LockHandle? held;
        try
        {
            held = await _holders.WaitAsync(AcquireAsync(worker, session, isAlone, timeout.Token), isAlone);
        }
        catch (OperationCanceledException)
        {
            return;
        }

        if (held is null)
        {
            return;
        }

        TimeSpan releasedAt;
        await using (held)
        {
            if (_holders.Enter(worker.Name, held, isAlone))
            {
                await UseAsync(worker, held, isAlone);
                _holders.Leave(held);
                if (cluster.IsCalm && world.Choose("loses key", 4) == 3)
                {
                    await DeleteKeyAsync(worker, held);
                }
            }

            releasedAt = cluster.Now;
        }

        // A release that has timed out continues in the background. The worker's clock can be fast.
        if (!held.IsLost && cluster.Now - releasedAt < worker.Client.RequestTimeout / 2
            && world.Choose("uses again", 3) == 2 && await IsStillOwnerAsync(worker, session, held))
        {
            world.Fail("Fenced", $"{worker.Name} can still write with token {held.Fence}, which it has released");
        }
    }

    /// <summary>Whoever deletes the key releases the lock, so its holder must learn that.</summary>
    private async Task DeleteKeyAsync(RecipeWorker worker, LockHandle held)
    {
        world.Check(!held.IsLost, "Without a fault, a lock was lost.");
        await worker.Client.DeleteAsync(held.Key, CancellationToken.None);
        await world.Delay(RecipeTest.Soon);
        if (!held.IsLost || !held.Lost.IsCancellationRequested)
        {
            world.Fail("Exclusive", $"the key of {worker.Name} was deleted, but its lock is not lost");
        }
    }

    private static async Task<bool> IsStillOwnerAsync(RecipeWorker worker, Session session, LockHandle released)
    {
        var check = new TxnRequest { Compare = { released.IsOwner } };
        if ((await worker.RepeatAsync(() => worker.Client.TxnAsync(check, CancellationToken.None))).Succeeded)
        {
            return true;
        }

        if (released is not Leadership former)
        {
            return (await session.CommitAsync(check, CancellationToken.None)).Succeeded;
        }

        try
        {
            await former.ProclaimAsync("late", CancellationToken.None);
            return true;
        }
        catch (SessionLostException)
        {
            return false;
        }
    }

    private async Task<LockHandle?> AcquireAsync(
        RecipeWorker worker, Session session, bool isAlone, CancellationToken timeout)
    {
        var name = worker.Shared(Name);
        return kind switch
        {
            RecipeKind.Mutex when world.Choose("tries", 4) == 0 =>
                await new DistributedMutex(session, name).TryLockAsync(timeout),
            RecipeKind.Mutex => await new DistributedMutex(session, name).LockAsync(timeout),
            RecipeKind.Election => await new LeaderElection(session, name).CampaignAsync("0", timeout),
            RecipeKind.Semaphore when world.Choose("tries", 4) == 3 =>
                await new DistributedSemaphore(session, name, Places).TryAcquireAsync(timeout),
            RecipeKind.Semaphore => await new DistributedSemaphore(session, name, Places).AcquireAsync(timeout),
            _ when isAlone => await new DistributedReaderWriterLock(session, name).WriteLockAsync(timeout),
            _ => await new DistributedReaderWriterLock(session, name).ReadLockAsync(timeout),
        };
    }

    /// <summary>
    /// Uses the resource without checking whether it is still held, because a process that was paused can't check at
    /// every step.
    /// </summary>
    private async Task UseAsync(RecipeWorker worker, LockHandle held, bool isAlone)
    {
        var begin = cluster.Now;
        for (var left = 1 + world.Choose("uses", 3); left > 0; left--)
        {
            await worker.RestAsync(5);
            if (held is Leadership leadership)
            {
                _settledLeader = cluster.Now - begin > RecipeTest.Soon ? held.Fence : _settledLeader;
                await leadership.ProclaimAsync(left.ToString(CultureInfo.InvariantCulture), CancellationToken.None);
            }

            if (isAlone)
            {
                await WriteAsync(worker, held);
            }
        }
    }

    private async Task WriteAsync(RecipeWorker worker, LockHandle held)
    {
        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8(worker.Shared($"{Guarded}{_writes++}")),
            Value = ByteString.CopyFromUtf8(held.Fence.ToString(CultureInfo.InvariantCulture)),
        };
        var write = new TxnRequest { Compare = { held.IsOwner }, Success = { new RequestOp { RequestPut = put } } };
        try
        {
            await worker.Client.TxnAsync(write, CancellationToken.None);
        }
        catch (Exception e) when (RecipeWorker.IsPassing(e))
        {
            // The write may have been applied, or may still be.
        }
    }

    /// <summary>Observes the others, and then leads itself until it has observed that too.</summary>
    private async Task ListenAsync(RecipeWorker worker, Session session)
    {
        var election = new LeaderElection(session, worker.Shared(Name));
        using var over = CancellationTokenSource.CreateLinkedTokenSource(session.Lost);
        var observing = ObserveAsync(election, session.LeaseId, over.Token);
        try
        {
            await worker.RestAsync(60);
            await using var own = await election.CampaignAsync("observer", CancellationToken.None);
            await observing;
        }
        finally
        {
            over.Cancel();
            await observing;
        }
    }

    /// <summary>Checks that an observer sees the leaders in order, and each leader's values in order.</summary>
    private async Task ObserveAsync(LeaderElection election, long lastLease, CancellationToken over)
    {
        var seen = new StreamCheck<(long Led, long Said)>(world, "an observer");
        try
        {
            await foreach (var said in election.ObserveAsync(over))
            {
                if (cluster.IsCalm && seen.Last.Led < _settledLeader && _settledLeader < said.CreateRevision)
                {
                    world.Fail("Observed", $"an observer missed the leader with token {_settledLeader}");
                }

                if (said.Value.IsEmpty || said.Value.ToStringUtf8() == RecipeWorker.Neighbor)
                {
                    world.Fail("Observed", $"an observer sees {said.Key.ToStringUtf8()}, which is not a candidate");
                }

                seen.Add((said.CreateRevision, said.ModRevision));
                if (said.Lease == lastLease)
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The session is lost, or its campaign has failed.
        }
    }
}
