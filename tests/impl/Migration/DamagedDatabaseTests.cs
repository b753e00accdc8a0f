using Vigil.Core;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Migration;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>Copies of etcd's database that were damaged in transit.</summary>
public sealed class DamagedDatabaseTests
{
    /// <summary>
    /// The distance between the bytes that are changed, one in each copy; not a divisor of the page size.
    /// </summary>
    private const int Step = 61;

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_damaged_database_is_refused_or_read_correctly()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var etcd = await EtcdMember.StartAsync();
        for (var i = 0; i < 150; i++)
        {
            await etcd.Client.PutAsync($"key/{i:000}", new string('v', 40), timeout.Token);
        }

        var path = await etcd.SaveAsync();
        var whole = await File.ReadAllBytesAsync(path, timeout.Token);
        var expected = await Backup.ReadAsync(path, SumCheck.Required, timeout.Token);
        var (refused, found) = (0, 0);
        for (var at = 0; at < whole.Length; at += Step)
        {
            var copy = (byte[])whole.Clone();
            copy[at] ^= (byte)(1 << (at % 8));
            await File.WriteAllBytesAsync(path, copy, timeout.Token);
            await Assert.ThrowsAsync<InvalidDataException>(
                () => Backup.ReadAsync(path, SumCheck.Required, timeout.Token));
            if (await TryAsync(path, timeout.Token) is { } backup)
            {
                // Without the checksum a changed key or value can't be detected, and free pages don't matter. But no
                // version may be missing or made up.
                Assert.Equal(Shape(expected.Snapshot), Shape(backup.Snapshot));
                found++;
            }
            else
            {
                refused++;
            }
        }

        Assert.True(refused > 20 && found > 20, $"{refused} were refused, {found} were read");
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_truncated_database_is_refused()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var etcd = await EtcdMember.StartAsync();
        await etcd.Client.PutAsync("a", "1", timeout.Token);
        var path = await etcd.SaveAsync();
        var whole = await File.ReadAllBytesAsync(path, timeout.Token);
        for (var length = 0; length < whole.Length - 32; length += 509)
        {
            await File.WriteAllBytesAsync(path, whole[..length], timeout.Token);
            Assert.Null(await TryAsync(path, timeout.Token));
            var (code, _, errors) = await EtcdMember.TryAsync("migrate", path, "--data-dir", etcd.In("vigil"));
            Assert.Equal(1, code);
            Assert.StartsWith($"Error: {path}: ", errors, StringComparison.Ordinal);
        }

        Assert.False(Directory.Exists(etcd.In("vigil")));
    }

    private static async Task<Backup?> TryAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await Backup.ReadAsync(path, SumCheck.None, cancellationToken);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static IEnumerable<string> Shape(StoreSnapshot store) => store.Events
        .OrderBy(change => change.Revision)
        .Select(change => $"{change.Revision} {change.Kv.CreateRevision} {change.Kv.Version}");
}
