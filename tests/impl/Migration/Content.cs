using System.Text;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Tests.Impl.Migration;

/// <summary>
/// Everything that clients can see of a store, as text that is equal for two servers with the same contents.
/// </summary>
internal static class Content
{
    private const string End = "~end";

    /// <summary>Describes a store, after adding a key to it.</summary>
    /// <param name="client">A client that may read everything.</param>
    /// <param name="from">The first revision to read at and to watch from.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="to">The last revision to read at, inclusive; null for the current one.</param>
    public static async Task<string> OfAsync(
        VigilClient client, long from, CancellationToken cancellationToken, long? to = null)
    {
        var text = new StringBuilder();
        var last = to ?? (await client.GetAsync(KeySelector.All, cancellationToken)).Header.Revision;
        for (var revision = from; revision <= last; revision++)
        {
            text.AppendLine($"at {revision}: {await AtAsync(client, revision, cancellationToken)}");
        }

        await LeasesAsync(client, text, cancellationToken);
        await UsersAsync(client, text, cancellationToken);
        await client.PutAsync(End, "", cancellationToken);
        await WatchAsync(client, from, text, cancellationToken);
        return text.ToString();
    }

    private static async Task<string> AtAsync(VigilClient client, long revision, CancellationToken cancellationToken)
    {
        try
        {
            var all = KeySelector.All;
            var found = await client.GetAsync(
                new RangeRequest { Key = all.Key, RangeEnd = all.RangeEnd, Revision = revision }, cancellationToken);
            return string.Join("; ", found.Kvs.Select(Describe));
        }
        catch (RpcException e)
        {
            return e.Status.Detail;
        }
    }

    private static async Task LeasesAsync(VigilClient client, StringBuilder text, CancellationToken cancellationToken)
    {
        foreach (var lease in (await client.ListLeasesAsync(cancellationToken)).Leases.OrderBy(lease => lease.ID))
        {
            var found = await client.GetLeaseAsync(lease.ID, withKeys: true, cancellationToken);
            var keys = found.Keys.Select(key => key.ToStringUtf8()).Order(StringComparer.Ordinal);
            text.AppendLine($"lease {lease.ID}: {found.GrantedTTL} s, {string.Join(", ", keys)}");
        }
    }

    private static async Task UsersAsync(VigilClient client, StringBuilder text, CancellationToken cancellationToken)
    {
        foreach (var user in (await client.ListUsersAsync(cancellationToken)).Users.Order(StringComparer.Ordinal))
        {
            text.AppendLine($"user {user}: {(await client.GetUserAsync(user, cancellationToken)).Roles}");
        }

        foreach (var role in (await client.ListRolesAsync(cancellationToken)).Roles.Order(StringComparer.Ordinal))
        {
            text.AppendLine($"role {role}: {(await client.GetRoleAsync(role, cancellationToken)).Perm}");
        }
    }

    private static async Task WatchAsync(
        VigilClient client, long from, StringBuilder text, CancellationToken cancellationToken)
    {
        var options = ClientWatchOptions.For(KeySelector.All) with { StartRevision = from };
        await foreach (var response in client.WatchAsync(options, cancellationToken))
        {
            foreach (var change in response.Events)
            {
                text.AppendLine($"{change.Type} {Describe(change.Kv)}");
                if (change.Kv.Key.ToStringUtf8() == End)
                {
                    return;
                }
            }
        }
    }

    private static string Describe(KeyValue kv) =>
        $"{kv.Key.ToStringUtf8()}={kv.Value.Length}:{kv.Value.ToStringUtf8()[..Math.Min(8, kv.Value.Length)]}"
        + $" {kv.CreateRevision}/{kv.ModRevision}/{kv.Version}/{kv.Lease}";
}
