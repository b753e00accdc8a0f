using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;

namespace Vigil.Sim.Suites;

/// <summary>Rejects calls of a session, or takes its keys, in the middle of an operation.</summary>
internal static class SessionInterference
{
    private const string Key = "key";
    private const string Queue = "queue";

    /// <summary>More items than a new consumer lists at first.</summary>
    private const int ManyItems = 18;

    private static readonly CancellationToken Never = CancellationToken.None;

    /// <summary>The user loses its permission while it holds a lock. The lock is freed when it returns.</summary>
    public static async Task DenyReleaseAsync(InterferenceTest test)
    {
        await using var session = await Session.OpenAsync(test.Client, Never);
        var held = await new DistributedMutex(session, "lock").LockAsync(Never);
        test.Hook.Before = static _ => throw EtcdErrors.PermissionDenied.ToException();
        await test.RequireAsync<RpcException>("a release without permission", held.DisposeAsync().AsTask());

        await test.World.Delay(TimeSpan.FromSeconds(test.Draw.OneOf("denied for", [0, 1, 30])));
        test.Hook.Before = null;
        await test.World.Delay(InterferenceTest.Soon);
        if (await test.Other.GetStringAsync(held.Key.ToStringUtf8()) is not null)
        {
            test.World.Fail("Released", "A lock is still held after its owner may release it again.");
        }
    }

    /// <summary>A commit gets no response, and its retry is rejected. It must throw only if it has no effect.</summary>
    public static async Task RejectRetryAsync(InterferenceTest test)
    {
        await using var session = await Session.OpenAsync(test.Client, Never);
        var (isApplied, attempts) = (test.Draw.Chance("first attempt arrives", 50), 0);
        test.Hook.Before = _ => Fail(++attempts == 2 ? EtcdErrors.NoSpace : isApplied ? null : Lost());
        test.Hook.After = _ => Fail(Lost());

        var failure = await InterferenceTest.FailureOfAsync(session.CommitAsync(PutOf(lease: 0), Never));
        var exists = await test.Other.GetStringAsync(Key) is not null;
        test.World.Check(
            exists == isApplied && exists == failure is null,
            $"A commit {(exists ? "is" : "is not")} applied, and reports {failure?.Message ?? "success"}.");

        EtcdError? Lost() => attempts == 1 ? EtcdErrors.Timeout : null;

        static void Fail(EtcdError? error)
        {
            if (error is not null)
            {
                throw error.ToException();
            }
        }
    }

    /// <summary>A commit names a missing lease. A session that can't confirm its own lease reports a loss.</summary>
    public static async Task UseMissingLeaseAsync(InterferenceTest test)
    {
        await using var session = await Session.OpenAsync(test.Client, Never);
        var isLost = test.Draw.Chance("lease is not confirmed", 50);
        test.Hook.Before = request =>
        {
            if (isLost && request is LeaseTimeToLiveRequest)
            {
                throw EtcdErrors.PermissionDenied.ToException();
            }
        };

        var commit = session.CommitAsync(PutOf(lease: session.LeaseId + 1), Never);
        await (isLost
            ? test.RequireAsync<SessionLostException>("a commit of an unconfirmed session", commit)
            : test.RequireAsync<RpcException>("a commit with a missing lease", commit));
    }

    /// <summary>An operator deletes a consumer's hold just before the consumer removes the item.</summary>
    public static async Task DeleteHoldAsync(InterferenceTest test)
    {
        await using var session = await Session.OpenAsync(test.Client, Never);
        var queue = new DistributedQueue(session, Queue);
        await queue.EnqueueAsync("item"u8.ToArray(), Never);
        await test.RequireAsync<SessionLostException>("a consumer without its hold", queue.ProcessNextAsync(
            async (_, _) =>
            {
                var keys = await test.Other.GetAsync(KeySelector.Prefix(Queue), Never);
                await test.Other.DeleteAsync(new DeleteRangeRequest { Key = keys.Kvs.Single(IsHold).Key }, Never);
            },
            Never));

        var left = (await test.Other.GetAsync(KeySelector.Prefix(Queue), Never)).Kvs;
        if (left.All(static pair => pair.Value.IsEmpty))
        {
            test.World.Fail("ExactlyOnce", "A consumer has removed an item that it no longer held.");
        }

        static bool IsHold(KeyValue pair) => pair.Lease != 0;
    }

    /// <summary>Each new consumer gets the oldest free item, however many older items are held.</summary>
    public static async Task HoldAllItemsAsync(InterferenceTest test)
    {
        await using var session = await Session.OpenAsync(test.Client, Never);
        for (var item = 0; item < ManyItems; item++)
        {
            await new DistributedQueue(session, Queue).EnqueueAsync(Encoding.UTF8.GetBytes($"{item}"), Never);
        }

        await TakeAsync(0);

        Task TakeAsync(int expected) => new DistributedQueue(session, Queue).ProcessNextAsync(
            (item, _) =>
            {
                if (Encoding.UTF8.GetString(item.Value.Span) is var taken && taken != $"{expected}")
                {
                    test.World.Fail("FirstInFirstOut", $"A consumer got item {taken} instead of item {expected}.");
                }

                return expected + 1 < ManyItems ? TakeAsync(expected + 1) : Task.CompletedTask;
            },
            Never);
    }

    private static TxnRequest PutOf(long lease) => new()
    {
        Success = { new RequestOp { RequestPut = new() { Key = ByteString.CopyFromUtf8(Key), Lease = lease } } },
    };
}
