using System.IO.Compression;
using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Tests.Impl.Server;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>The deadlines of leases in directories that another build or a server has written.</summary>
public sealed class LeaseDeadlineTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public void Dispose() => _folder.Dispose();

    /// <summary>The store granted a lease of an hour to the key, and ended 20 minutes later.</summary>
    [Theory]
    [InlineData("closed", 2400)]
    [InlineData("killed", 3600)]
    public async Task A_lease_without_a_date_runs_down_from_the_first_start(string end, int seconds)
    {
        var zip = Path.Combine(Repository.Root, "tests", "impl", "Released", "b355f1aa", $"leases-{end}.zip");
        await ZipFile.ExtractToDirectoryAsync(zip, _folder.Path);

        Assert.InRange(await ReadSecondsAsync(isReadOnly: true), seconds, seconds + 1);
        Assert.InRange(await ReadSecondsAsync(), seconds, seconds + 1);
        _clock.Advance(TimeSpan.FromSeconds(seconds - 60));
        Assert.InRange(await ReadSecondsAsync(), 60, 61);
        _clock.Advance(TimeSpan.FromSeconds(62));
        Assert.Equal(-1, await ReadSecondsAsync());
    }

    /// <summary>A server writes no entry when it renews a short lease.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_renewal_on_a_server_replaces_the_stored_deadline(bool hasLongLease)
    {
        long id;
        await using (var store = await OpenAsync())
        {
            id = (await store.GrantLeaseAsync(TimeSpan.FromSeconds(10))).Id;
            await store.PutAsync(new PutOp("leased", "value") { Lease = id });
            await (hasLongLease ? store.GrantLeaseAsync(TimeSpan.FromHours(1)) : Task.CompletedTask);
        }

        _clock.Advance(TimeSpan.FromMinutes(1));
        await DurableHost.UseAsync(
            _folder.Path, async (_, cluster) => Assert.Equal(10, await cluster.KeepAliveAsync(id, default)));

        Assert.InRange(await ReadSecondsAsync(isReadOnly: true), 10, 11);
        Assert.InRange(await ReadSecondsAsync(), 10, 11);
    }

    /// <summary>The times of these leases would be enough WAL for another snapshot.</summary>
    [Fact]
    public async Task Opening_and_closing_does_not_write_the_leases_again()
    {
        await using (var store = await OpenAsync())
        {
            await Task.WhenAll(Enumerable.Range(0, 8000).Select(_ => store.GrantLeaseAsync(TimeSpan.FromHours(1))));
        }

        var files = Directory.GetFiles(_folder.Path).Order().ToList();
        _clock.Advance(TimeSpan.FromMinutes(1));
        await (await OpenAsync()).DisposeAsync();
        Assert.Equal(files, Directory.GetFiles(_folder.Path).Order());
    }

    private Task<VigilStore> OpenAsync(bool isReadOnly = false) =>
        VigilStore.OpenAsync(_folder.Path, new() { TimeProvider = _clock, ReadOnly = isReadOnly });

    private async Task<long> ReadSecondsAsync(bool isReadOnly = false)
    {
        await using var store = await OpenAsync(isReadOnly);
        return (await store.GetAsync("leased")).Kvs is [var pair]
            ? (await store.GetLeaseAsync(pair.Lease))!.RemainingSeconds
            : -1;
    }
}
