using System.Text;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Backups are kept for long, and by others than the store.</summary>
public sealed class BackupTests
{
    private static readonly string[] Values = ["current", "deleted", "newest", "overwritten", "replaced"];

    [Fact]
    public async Task A_backup_after_a_compaction_does_not_contain_overwritten_or_deleted_values()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var token = timeout.Token;
        await using var host = await VigilHost.StartForTestAsync(token);
        await using var client = VigilChannel.Connect(
            [host.Urls[0]], new VigilClientOptions(), new VigilChannelOptions());
        await client.PutAsync("db/password", "overwritten", token);
        await client.PutAsync("db/password", "current", token);
        await client.PutAsync("api/key", "deleted", token);
        await client.PutAsync("other", "1", token);
        await client.PutAsync("api/user", "replaced", token);
        await client.PutAsync("api/user", "newest", token);
        var deletion = await client.DeleteAsync("api/key", token);
        Assert.Equal(Values, await FindAsync(client, token));

        await client.CompactAsync(deletion.Header.Revision, token);
        Assert.Equal(["current", "newest"], await FindAsync(client, token));
        await client.DefragmentAsync(token);
        Assert.Equal(["current", "newest"], await FindAsync(client, token));
    }

    private static async Task<IEnumerable<string>> FindAsync(VigilClient client, CancellationToken token)
    {
        using var bytes = new MemoryStream();
        await foreach (var part in client.SnapshotAsync(token))
        {
            part.Blob.WriteTo(bytes);
        }

        var text = Encoding.Latin1.GetString(bytes.ToArray());
        return Values.Where(value => text.Contains(value, StringComparison.Ordinal));
    }
}
