using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Sim.Etcd;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Requests and loops that the programs of several cases share.</summary>
internal static class Programs
{
    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Starts a client that runs a function again, one second after it returns or a call fails.</summary>
    public static void Repeat(this SimEtcd etcd, string name, Func<EtcdApp, Task> work) =>
        etcd.StartClient(name, async app =>
        {
            for (; ; await app.SleepAsync(1))
            {
                await app.TryAsync(() => work(app));
            }
        });

    /// <summary>Runs calls, and returns false if one of them has failed.</summary>
    public static async Task<bool> TryAsync(this EtcdApp app, Func<Task> calls)
    {
        try
        {
            await calls();
            return true;
        }
        catch (Exception failure) when (failure is RpcException or SessionLostException or OperationCanceledException
            or WatchCompactedException or HttpRequestException)
        {
            app.Process.Note($"gets {failure.GetType().Name}");
            return false;
        }
    }

    public static Task SleepAsync(this EtcdApp app, int seconds) => Task.Delay(seconds * Second, app.Clock);

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    public static RequestOp Put(string key, string value, long lease = 0) =>
        new() { RequestPut = new() { Key = Bytes(key), Value = Bytes(value), Lease = lease } };

    public static Compare ModRevisionIs(string key, long revision) =>
        new() { Key = Bytes(key), Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };

    public static Task<TxnResponse> TxnAsync(this EtcdApp app, Compare[] conditions, params RequestOp[] writes) =>
        app.Client.TxnAsync(new TxnRequest { Compare = { conditions }, Success = { writes } }, default);

    public static async Task<KeyValue?> ReadAsync(this EtcdApp app, string key) =>
        (await app.Client.GetAsync(KeySelector.Exactly(key), default)).Kvs.FirstOrDefault();
}
