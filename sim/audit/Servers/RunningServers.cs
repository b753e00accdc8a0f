using Google.Protobuf;
using Grpc.Core;
using Vigil.Client;

namespace Vigil.Sim.Audit;

/// <summary>Members that were started outside the audit. Their store must be empty when a round begins.</summary>
internal sealed class RunningServers(IReadOnlyList<string> urls) : AuditServers(urls)
{
    private readonly string[] _urls = [.. urls];

    /// <summary>Reads one key, and counts all keys.</summary>
    private static Api.RangeRequest AllKeys =>
        new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0), Limit = 1 };

    /// <summary>Checks that the members are reachable, form a single cluster, and have no keys.</summary>
    /// <param name="mayWipe">Whether existing keys may be deleted.</param>
    /// <exception cref="AuditException">The servers can't be audited; the message says why.</exception>
    public async Task PrepareAsync(bool mayWipe)
    {
        var reads = await Task.WhenAll(Enumerable.Range(0, Count).Select(
            member => CallAsync(member, "KV/Range", one => one.GetAsync(AllKeys, CancellationToken.None))));
        var clusters = reads.Select(read => read.Header?.ClusterId).Distinct().ToArray();
        if (clusters.Length > 1)
        {
            throw new AuditException(
                $"The endpoints belong to {clusters.Length} clusters. Specify the endpoints of one cluster.");
        }

        var answers = await StatusAsync();
        if (answers.Select(answer => answer?.Version).OfType<string>().Distinct().Count() > 1)
        {
            throw new AuditException("The endpoints have different versions: "
                + string.Join(", ", answers.Select((answer, i) => $"{_urls[i]} {answer?.Version}"))
                + ". Upgrade them all before an audit.");
        }

        var leases = await CallAsync(0, "Lease/LeaseLeases", ListLeasesAsync);
        if ((reads[0].Kvs.Count > 0 || leases.Count > 0) && !mayWipe)
        {
            throw new AuditException(
                $"The store at {_urls[0]} has {Math.Max(reads[0].Count, reads[0].Kvs.Count)} keys and {leases.Count} "
                + "leases, but an audit needs an empty store. Specify another store, or delete all its data with "
                + "--wipe.");
        }

        foreach (var lease in leases)
        {
            await CallAsync(0, "Lease/LeaseRevoke", one => RevokeAsync(one, lease));
        }

        RevisionOffset = reads[0].Header?.Revision is 1 ? 0 : await WipeAsync() - 1;
    }

    private static async Task<IReadOnlyList<long>> ListLeasesAsync(VigilClient member)
    {
        try
        {
            return [.. (await member.ListLeasesAsync(CancellationToken.None)).Leases.Select(lease => lease.ID)];
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            return [];
        }
    }

    /// <returns>False if the lease has expired meanwhile.</returns>
    private static async Task<bool> RevokeAsync(VigilClient member, long lease)
    {
        try
        {
            await member.RevokeLeaseAsync(lease, CancellationToken.None);
            return true;
        }
        catch (RpcException failure) when (Api.EtcdErrors.LeaseNotFound.Is(failure))
        {
            return false;
        }
    }

    /// <summary>Deletes all keys at a new revision, which no compaction has reached, and returns it.</summary>
    private async Task<long> WipeAsync()
    {
        await CallAsync(0, "KV/Put", one => one.PutAsync("k0", "", CancellationToken.None));
        var all = new Api.DeleteRangeRequest { Key = AllKeys.Key, RangeEnd = AllKeys.RangeEnd };
        var gone = await CallAsync(0, "KV/DeleteRange", one => one.DeleteAsync(all, CancellationToken.None));
        return gone.Header?.Revision ?? throw new AuditException($"A response of {_urls[0]} has no header.");
    }

    private async Task<T> CallAsync<T>(int member, string method, Func<VigilClient, Task<T>> call)
    {
        await using var client = Connect(_urls[member], ProbeTimeout);
        try
        {
            return await call(client);
        }
        catch (RpcException failure)
        {
            throw new AuditException(DescribeFailure(_urls[member], method, failure.Status), failure);
        }
    }

    private static string DescribeFailure(string url, string method, Status status) =>
        status.Detail.Contains("user name is empty", StringComparison.Ordinal)
        || status.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied
            ? $"{url} requires a user ({status.Detail}): an audit needs a store without authentication."
            : status.StatusCode == StatusCode.Unimplemented
                ? $"{url} doesn't implement the call {method}, which an audit needs."
                : $"{url} does not serve etcd's protocol, or not now: {method} failed with {status.StatusCode}: "
                    + $"{status.Detail}. Specify the client address of a running member, such as "
                    + "http://127.0.0.1:2379.";
}
