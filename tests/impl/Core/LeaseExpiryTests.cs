using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Vigil.Seams.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The expiry of leases in a store with the default limits.</summary>
public sealed class LeaseExpiryTests
{
    /// <summary>The first case grants faster than the timer's resolution, and the second faster than a pause.</summary>
    [Theory]
    [InlineData(1, 500)]
    [InlineData(1_200, 100_000)]
    public void Steady_grants_do_not_keep_expired_leases_alive(int expiringLeases, int microsecondsBetweenGrants)
    {
        var clock = new FakeTimeProvider();
        var lessor = new Lessor(new WatchableStore(), clock, new OsEntropy());
        using var expiry = new LeaseExpiry(lessor, clock);
        var expiring = Enumerable.Range(1, expiringLeases).ToList();
        expiring.ForEach(id => Assert.True(lessor.Grant(id, seconds: 2).IsOk));

        var end = clock.GetUtcNow() + TimeSpan.FromSeconds(4);
        while (clock.GetUtcNow() < end)
        {
            clock.Advance(TimeSpan.FromMicroseconds(microsecondsBetweenGrants));
            Assert.True(lessor.Grant(id: 0, seconds: 600).IsOk);
        }

        Assert.DoesNotContain(expiring, id => lessor.Find(id) is not null);
    }
}
