using Grpc.Core;
using Vigil.Api;

namespace Vigil.Cli.Mirror;

/// <summary>Gives each lease of a mirrored key a copy with the same ID at the destination. Not thread-safe.</summary>
/// <remarks>
/// A copy is renewed only while its original lives, so it expires with its keys after the mirror has stopped.
/// </remarks>
/// <param name="source">The cluster that has the original leases.</param>
/// <param name="destination">The cluster that has the copies.</param>
internal sealed class MirrorLeases(MirrorSide source, MirrorSide destination)
{
    /// <summary>Up to this TTL, the remaining seconds are too coarse to show that a lease was renewed.</summary>
    private const long ShortSeconds = 10;

    private const int ChecksAtOnce = 64;

    private readonly TimeProvider _time = TimeProvider.System;

    /// <summary>The leases that have a copy, with the timestamp of their next check.</summary>
    private readonly Dictionary<long, long> _due = [];
    private HashSet<long> _lost = [];
    private long _nextRound;

    /// <summary>The time between two rounds of checks; well below the minimum TTL.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether both sides are one cluster. Each lease is then its own copy, and must not be renewed.</summary>
    public bool AreShared { get; set; }

    /// <summary>Makes sure that a lease has a copy.</summary>
    /// <param name="id">The ID of the lease.</param>
    /// <param name="hasOlderKeys">Whether keys of the lease should be at the destination already.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if the lease has ended at the source.</returns>
    public async Task<bool> TryCopyAsync(long id, bool hasOlderKeys, CancellationToken cancellationToken)
    {
        if (!_due.ContainsKey(id))
        {
            Note(await CheckAsync(id, cancellationToken), hasOlderKeys);
        }

        return _due.ContainsKey(id);
    }

    /// <summary>Checks the leases that are due. Call it at least once in each <see cref="Interval"/>.</summary>
    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        var now = _time.GetTimestamp();
        if (now >= _nextRound)
        {
            _nextRound = After(Interval / 2);
            var due = _due.Where(lease => lease.Value <= now).Select(static lease => lease.Key);
            await CheckAsync([.. due], cancellationToken);
        }
    }

    /// <summary>Checks leases that have a copy now, and renews or replaces their copies.</summary>
    public async Task CheckAsync(IReadOnlyList<long> ids, CancellationToken cancellationToken)
    {
        foreach (var chunk in ids.Chunk(ChecksAtOnce))
        {
            foreach (var check in await Task.WhenAll(chunk.Select(id => CheckAsync(id, cancellationToken))))
            {
                Note(check, hasOlderKeys: true);
            }
        }
    }

    /// <summary>Takes the leases whose copy has expired too early, so that their keys must be copied again.</summary>
    public IReadOnlySet<long> TakeLost()
    {
        var lost = _lost;
        _lost = [];
        return lost;
    }

    private long After(TimeSpan delay) => _time.GetTimestamp() + (long)(delay.TotalSeconds * _time.TimestampFrequency);

    private void Note(Check check, bool hasOlderKeys)
    {
        if (check.Seconds is not { } seconds)
        {
            _due.Remove(check.Id);
            return;
        }

        _due[check.Id] = After(TimeSpan.FromSeconds(Math.Min(seconds, TimeSpan.SecondsPerDay)) / 4);
        if (check.IsNew && hasOlderKeys)
        {
            _lost.Add(check.Id);
        }
    }

    private async Task<Check> CheckAsync(long id, CancellationToken cancellationToken)
    {
        var original = await source.GetLeaseAsync(id, cancellationToken);
        if (original.GrantedTTL <= 0 || AreShared)
        {
            return new Check(id, original.GrantedTTL > 0 ? original.GrantedTTL : null, IsNew: false);
        }

        var copy = await destination.GetLeaseAsync(id, cancellationToken);
        if (copy.GrantedTTL <= 0)
        {
            // The remaining time is rounded down.
            var seconds = Math.Min(original.GrantedTTL, Math.Max(original.TTL + 1, ShortSeconds));
            await GrantAsync(new LeaseGrantRequest { ID = id, TTL = seconds }, cancellationToken);
            return new Check(id, seconds, IsNew: true);
        }

        var isBehind = original.GrantedTTL <= ShortSeconds || original.TTL > copy.TTL + 1;
        return new Check(id, isBehind ? await RenewCopyAsync(id, cancellationToken) : copy.TTL, IsNew: false);
    }

    private async Task GrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await destination.CallAsync(
                client => client.GrantLeaseAsync(request, cancellationToken), cancellationToken);
        }
        catch (RpcException e) when (EtcdErrors.LeaseExist.Is(e))
        {
            // An earlier attempt has succeeded.
        }
    }

    /// <returns>The seconds that the copy has left; 0 if it has just expired.</returns>
    private async Task<long> RenewCopyAsync(long id, CancellationToken cancellationToken) =>
        (await destination.CallAsync(
            client => client.KeepLeaseAliveOnceAsync(id, cancellationToken), cancellationToken)).TTL;

    /// <param name="Id">The ID of the lease.</param>
    /// <param name="Seconds">The time that its copy has left; null if the lease has ended at the source.</param>
    /// <param name="IsNew">Whether the check has created the copy.</param>
    private readonly record struct Check(long Id, long? Seconds, bool IsNew);
}
