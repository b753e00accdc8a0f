using Vigil.Model;
using Vigil.Properties.Sequential.Targets;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Properties.Sequential;

/// <summary>Runs <see cref="Step.Expire"/>. The store may revoke leases with the same deadline in any order.</summary>
internal sealed class ExpiryScenario(Target target, ModelStore model, StoreRunner requests)
{
    private const int TimeToLive = 20;

    /// <summary>The seconds from the grants to the renewals. The store has almost as long to revoke a lease.</summary>
    private const int RenewsAfter = 10;

    public async Task RunAsync(Step.Expire step)
    {
        // The store limits its rate of revocations, so more leases would not expire in time.
        var count = Math.Min(step.Count, RenewsAfter * target.Store.Scale.LeasesAtOnce);
        var leases = new List<long>();
        for (var key = 0; key < count; key++)
        {
            leases.Add(await target.GrantAsync(requests, TimeToLive));
            await requests.SendAsync(new PutRequest(KeySpan.KeyOf(key), Blob.Empty) { Lease = leases[^1] });
        }

        await WaitAsync(RenewsAfter, expiring: []);
        var renewed = leases.Where((_, index) => index % 2 == 0).ToList();
        foreach (var lease in renewed.SelectMany(lease => Enumerable.Repeat(lease, step.Renewals)))
        {
            await requests.SendAsync(new LeaseKeepAliveRequest(lease));
        }

        await WaitAsync(TimeToLive - RenewsAfter - 1, expiring: []);
        await WaitAsync(RenewsAfter, leases.Except(renewed));
        await WaitAsync(RenewsAfter, renewed);
    }

    private async Task WaitAsync(int seconds, IEnumerable<long> expiring)
    {
        var deleted = new List<Blob>();
        target.Store.OnWritten = changes => deleted.Add(Blob.Wrap([.. changes[0].Kv.Key.Span[target.Prefix.Length..]]));
        await target.WaitAsync(seconds);
        target.Store.OnWritten = null;
        var expired = deleted.ConvertAll(key => model.State.Get(key)?.Lease ?? 0);
        if (!expired.Order().SequenceEqual(expiring.Order()))
        {
            var (early, late) = (expired.Except(expiring), expiring.Except(expired));
            throw new BrokenException(
                $"{expired.Count} leases expired, and {expiring.Count()} were due. "
                    + $"Expired early: [{string.Join(", ", early)}]. Not expired: [{string.Join(", ", late)}].");
        }

        expired.ForEach(lease => model.Apply(new LeaseRevokeRequest(lease)));
    }
}
