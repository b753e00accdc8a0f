using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Etcd;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>The calls that the consumers make, so that each consumer runs on both client libraries.</summary>
internal interface IClient : IEtcdAdapter
{
    Task<long> GrantAsync(TimeSpan ttl);

    /// <summary>Renews a lease once, and returns false if it has expired.</summary>
    Task<bool> RenewAsync(long lease);

    /// <summary>Returns Vigil.Client in the fast mode, and dotnet-etcd on machines.</summary>
    static IClient Of(SimEtcd etcd, EtcdApp app, bool requiresLeader = true) => etcd.World.Host is null
        ? new VigilAdapter(app.Client, requiresLeader)
        : new DotnetEtcdAdapter(app.Urls, requiresLeader);

    async Task<KeyValue?> GetAsync(string key) =>
        (await RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8(key) })).Kvs.FirstOrDefault();

    Task PutAsync(string key, string value, long lease = 0) => PutAsync(PutOf(key, value, lease));

    /// <summary>Puts a key if its last change has a revision, where 0 means that the key doesn't exist.</summary>
    async Task<bool> PutIfAsync(string key, long modRevision, string value, long lease = 0)
    {
        var put = PutOf(key, value, lease);
        var guard = new Compare { Key = put.Key, Target = Compare.Types.CompareTarget.Mod, ModRevision = modRevision };
        return (await TxnAsync(new() { Compare = { guard }, Success = { new RequestOp { RequestPut = put } } }))
            .Succeeded;
    }

    private static PutRequest PutOf(string key, string value, long lease) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value), Lease = lease };
}
