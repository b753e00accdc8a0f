using System.Text.Json;
using System.Text.Json.Serialization;
using Vigil.Core;
using Vigil.Embedded;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>Results and events convert to JSON and back, also with the source generator that trimming needs.</summary>
public sealed partial class JsonTests
{
    [Theory]
    [InlineData("", "\"\"")]
    [InlineData("626C7565", "\"blue\"")]
    [InlineData("00C3BC", "\"\\u0000\\u00FC\"")]
    [InlineData("CAFE", """{"base64":"yv4="}""")]
    public void Text_stays_text_and_other_bytes_become_base64(string hex, string json)
    {
        Bytes bytes = Convert.FromHexString(hex);

        Assert.Equal(json, JsonSerializer.Serialize(bytes));
        Assert.Equal(bytes, JsonSerializer.Deserialize<Bytes>(json));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"base64":"?"}""")]
    [InlineData("""{"base64":"","more":1}""")]
    public void Other_JSON_is_rejected(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Bytes>(json));

    [Fact]
    public void Only_text_can_be_the_key_of_a_dictionary()
    {
        var counts = new Dictionary<Bytes, int> { ["grün"] = 1 };
        Assert.Equal(counts, JsonSerializer.Deserialize<Dictionary<Bytes, int>>(JsonSerializer.Serialize(counts)));

        counts[Bytes.Wrap([0xff])] = 2;
        Assert.Throws<JsonException>(() => JsonSerializer.Serialize(counts));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Requests_results_and_events_survive_a_round_trip(bool isGenerated)
    {
        var options = isGenerated ? Generated.Default.Options : JsonSerializerOptions.Web;
        await using var store = VigilStore.CreateInMemory();
        await store.PutAsync("a", "old");
        var watch = store.WatchAsync(StoreWatchOptions.For(KeyRange.All) with { PrevKv = true });
        var put = new PutOp("b", Bytes.Wrap([0xff]));

        var result = await store.TxnAsync(Copy(new TxnOp([], [put, new DeleteRangeOp("a"), new RangeOp("b")], [])));

        Assert.Equal(put.Value, Assert.IsType<RangeResult>(Copy(result).Responses[2]).Kvs[0].Value);
        var response = await watch.FirstAsync();
        Assert.Equal(response.Position, Copy(response).Position);
        var delete = Copy(response).Events[1];
        Assert.Equal("DELETE a deleted @3, 3.1, a=old @2 v1 since 2", $"{delete}, {delete.Revision}, {delete.PrevKv}");

        T Copy<T>(T value) => JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value, options), options)!;
    }

    [JsonSerializable(typeof(PutOp))]
    [JsonSerializable(typeof(PutResult))]
    [JsonSerializable(typeof(DeleteRangeOp))]
    [JsonSerializable(typeof(DeleteRangeResult))]
    [JsonSerializable(typeof(RangeOp))]
    [JsonSerializable(typeof(RangeResult))]
    [JsonSerializable(typeof(TxnOp))]
    [JsonSerializable(typeof(TxnResult))]
    [JsonSerializable(typeof(StoreWatchResponse))]
    private sealed partial class Generated : JsonSerializerContext;
}
