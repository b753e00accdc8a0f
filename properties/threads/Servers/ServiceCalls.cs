using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Properties.Threads.Servers;

/// <summary>Calls whose results do not depend on time or on the identity of a server.</summary>
internal static class ServiceCalls
{
    /// <summary>Declares reads and writes of keys.</summary>
    public static ConcurrentTest<T> WithKeys<T>(this ConcurrentTest<T> test, Func<T, VigilClient> client)
        where T : notnull => test
        .Operation(Inputs.Keys, Inputs.Values, (target, key, value) => PutAsync(client(target), key, value), "Put")
        .Operation(Inputs.Keys, (target, key) => DeleteAsync(client(target), key), "Delete")
        .Operation(target => RangeAsync(client(target)), "Range");

    /// <summary>Returns a part of a response, or the text of the error.</summary>
    public static async Task<object> ReadAsync<T>(this Task<T> call, Func<T, object> part)
    {
        try
        {
            return part(await call);
        }
        catch (RpcException error)
        {
            return error.Status.Detail;
        }
    }

    /// <summary>Writes a key again with its current value, and attaches it to a lease.</summary>
    public static Task<object> AttachAsync(this VigilClient client, string key, long lease) => client
        .PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), IgnoreValue = true, Lease = lease }, default)
        .ReadAsync(static put => put.Header.Revision);

    public static Task<object> GrantAsync(this VigilClient client, long id) =>
        client.GrantLeaseAsync(new LeaseGrantRequest { ID = id, TTL = 3600 }, default).ReadAsync(grant => grant.TTL);

    public static Task<object> RevokeAsync(this VigilClient client, long id) =>
        client.RevokeLeaseAsync(id, default).ReadAsync(static _ => "revoked");

    public static Task<object> RenewAsync(this VigilClient client, long id) =>
        client.KeepLeaseAliveOnceAsync(id, default).ReadAsync(static renewal => renewal.TTL);

    private static Task<object> PutAsync(VigilClient client, string key, string value) =>
        client.PutAsync(key, value, default).ReadAsync(static put => put.Header.Revision);

    private static Task<object> DeleteAsync(VigilClient client, string key) =>
        client.DeleteAsync(KeySelector.Exactly(key), default).ReadAsync(static delete => delete.Deleted);

    private static Task<object> RangeAsync(VigilClient client) =>
        client.GetAsync(KeySelector.All, default).ReadAsync(static range => range.Kvs);
}
