using Vigil.Core;
using Vigil.Embedded;

namespace Vigil.Bench.Embedded;

/// <summary>Vigil, which also keeps all history.</summary>
internal sealed class VigilAdapter(VigilStore store) : IStore
{
    public static async Task<IStore> OpenAsync(string directory) => new VigilAdapter(
        await VigilStore.OpenAsync(directory, new() { Limits = new() { TxnOpsMax = Workload.BatchSize } }));

    public Task PutAsync(byte[] key, byte[] value) => store.PutAsync(Bytes.Wrap(key), Bytes.Wrap(value));

    public Task PutAsync((byte[] Key, byte[] Value)[] batch) => store.TxnAsync(
        new TxnOp([], [.. batch.Select(pair => new PutOp(Bytes.Wrap(pair.Key), Bytes.Wrap(pair.Value)))], []));

    public int Get(byte[] key) => Read(Between(key, []))[0].Value.Length;

    public int Scan(byte[] first, byte[] end) => Read(Between(first, end)).Sum(kv => kv.Key.Length + kv.Value.Length);

    public byte[] FindLast(byte[] first, byte[] end) =>
        Read(Between(first, end) with { SortOrder = SortOrder.Descend, Limit = 1 })[0].Key.Span.ToArray();

    public void Dispose() => store.Dispose();

    private static RangeOp Between(byte[] first, byte[] end) => new(new KeyRange(Bytes.Wrap(first), Bytes.Wrap(end)));

    /// <remarks>Reads complete synchronously.</remarks>
    private IReadOnlyList<KeyValue> Read(RangeOp request) => store.GetAsync(request).Result.Kvs;
}
