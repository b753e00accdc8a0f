using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Follows one lease from its grant to its end: the remaining TTL must match what the client was told.
/// </summary>
/// <remarks>Source: etcd <c>server/lease/lessor.go</c>, and <c>server/etcdserver/api/v3rpc/lease.go</c>.</remarks>
internal sealed class LeaseProbe(CallInvoker server, ExpectedCalls calls, TimeProvider clock)
{
    /// <summary>An ID that no other lease of an execution has, because those are counted from 1.</summary>
    private const long Id = 1L << 41;

    /// <summary>Longer than the minimum TTL of any server.</summary>
    private const long Seconds = 60;

    private const long Waited = 20;

    /// <summary>Allows for clock drift and the duration of calls.</summary>
    private const long Tolerance = 5;

    /// <summary>The lowest ratio of the speeds of two clocks.</summary>
    private const double SlowestClock = 0.8;

    private const long SecondsMax = 9_000_000_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    private readonly Lease.LeaseClient _lease = new(server);

    /// <summary>Grants a lease, waits, renews it and revokes it; then lets another one expire.</summary>
    public async Task RunAsync()
    {
        var grant = new LeaseGrantRequest { ID = Id, TTL = Seconds };
        await calls.RefuseAsync(
            to => _lease.LeaseGrantAsync(new LeaseGrantRequest { ID = Id, TTL = SecondsMax + 1 }, to),
            EtcdErrors.LeaseTTLTooLarge);
        var granted = await calls.AnswerAsync(
            to => _lease.LeaseGrantAsync(grant, to),
            static answer => answer is { ID: Id, TTL: Seconds, Error.Length: 0, Header.Revision: > 0 });
        if (granted is null)
        {
            return;
        }

        await calls.RefuseAsync(to => _lease.LeaseGrantAsync(grant, to), EtcdErrors.LeaseExist);
        await Task.Delay(TimeSpan.FromSeconds(Waited), clock);

        // A new leader may extend a lease up to its full TTL.
        await CheckLeftAsync(left => left.Header.RaftTerm == granted.Header.RaftTerm
            ? Math.Abs(left.TTL - (Seconds - Waited)) <= Tolerance
            : left.TTL >= Seconds - Waited - Tolerance);
        await calls.AnswerFirstAsync(
            to => _lease.LeaseKeepAlive(to),
            new LeaseKeepAliveRequest { ID = Id },
            static answer => answer is { ID: Id, TTL: Seconds, Header.Revision: > 0 });
        await CheckLeftAsync(static left => left.TTL >= Seconds - Tolerance);
        await calls.AnswerAsync(
            to => _lease.LeaseLeasesAsync(new LeaseLeasesRequest(), to),
            static answer => answer.Leases.Count(lease => lease.ID == Id) == 1);
        await calls.AnswerAsync(to => _lease.LeaseRevokeAsync(new LeaseRevokeRequest { ID = Id }, to));
        await calls.AnswerFirstAsync(
            to => _lease.LeaseKeepAlive(to),
            new LeaseKeepAliveRequest { ID = Id },
            static answer => answer is { ID: Id, TTL: 0 });
        await ExpireAsync();
    }

    /// <summary>Watches a lease expire: it must not be reported as gone in its last second.</summary>
    private async Task ExpireAsync()
    {
        var begin = clock.GetTimestamp();
        if (await calls.AnswerAsync(to => _lease.LeaseGrantAsync(new() { ID = Id, TTL = 1 }, to)) is not { } lease)
        {
            return;
        }

        while (await calls.AnswerAsync(to => _lease.LeaseTimeToLiveAsync(new() { ID = Id }, to)) is { TTL: >= 0 })
        {
            await Task.Delay(PollInterval, clock);
        }

        if (clock.GetElapsedTime(begin).TotalSeconds is var lasted && lasted < SlowestClock * lease.TTL)
        {
            calls.Fail($"reported a lease of {lease.TTL} s as gone after {lasted:0.0} s");
        }
    }

    private async Task CheckLeftAsync(Func<LeaseTimeToLiveResponse, bool> isRight) => await calls.AnswerAsync(
        to => _lease.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = Id }, to),
        left => left is { ID: Id, GrantedTTL: Seconds, Keys.Count: 0 } && isRight(left));
}
