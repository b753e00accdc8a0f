using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Xunit;
using static Vigil.Api.RangeRequest.Types;

namespace Vigil.Tests.Impl.Client;

/// <summary>Pages cover a range in order, and their cost on etcd grows with the range, whatever its keys are.</summary>
public sealed class PagePlanTests
{
    /// <summary>The approximate cost of loading a pair on etcd, relative to counting its key.</summary>
    private const int LoadCost = 20;

    private static readonly Comparer<ByteString> KeyOrder =
        Comparer<ByteString>.Create(static (one, other) => one.Span.SequenceCompareTo(other.Span));

    private static readonly Dictionary<string, Func<int, byte[]>> Shapes = new()
    {
        ["digits"] = static i => Utf8($"k/{i:d7}"),
        ["unpadded"] = static i => Utf8($"{i}"),
        ["long prefixes"] = static i => Utf8($"/registry/{new string((char)('a' + (i % 3)), 100)}/pod-{i:x}"),
        ["hashes"] = static i => System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(i)),
        ["counters"] = static i => [.. new byte[12], .. BitConverter.GetBytes(i).Reverse()],
        ["highest"] = static i => [0xff, 0xff, .. BitConverter.GetBytes(~i).Reverse()],
    };

    public static TheoryData<string, SortOrder> Cases
    {
        get
        {
            var cases = new TheoryData<string, SortOrder>();
            foreach (var shape in Shapes.Keys)
            {
                cases.Add(shape, SortOrder.None);
                cases.Add(shape, SortOrder.Descend);
            }

            return cases;
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait("Category", "Slow")]
    public void Ten_times_the_keys_cost_at_most_twelve_times_as_much(string shape, SortOrder order)
    {
        var small = Read(Enumerable.Range(0, 20_000).Select(Shapes[shape]), order, valueBytes: 0);
        var large = Read(Enumerable.Range(0, 200_000).Select(Shapes[shape]), order, valueBytes: 0);

        Assert.InRange(large.Cost, 0, 12 * small.Cost);
        Assert.InRange(large.Requests, 0, 1000);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Large_values_arrive_one_at_a_time(string shape, SortOrder order) => Assert.Equal(
        1, Read(Enumerable.Range(0, 100).Select(Shapes[shape]), order, valueBytes: 1 << 20).LargestLaterPage);

    [Theory]
    [InlineData(SortOrder.None)]
    [InlineData(SortOrder.Descend)]
    public void Keys_that_differ_only_in_trailing_zeros_are_all_read(SortOrder order) => Assert.InRange(
        Read(Enumerable.Range(1, 50).Select(static i => new byte[i]), order, valueBytes: 1 << 20).Requests, 1, 10 * 50);

    private static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    /// <summary>Reads all keys from a server that has the costs of etcd, and checks the result.</summary>
    private static (long Cost, int Requests, int LargestLaterPage) Read(
        IEnumerable<byte[]> contents, SortOrder order, int valueBytes)
    {
        var keys = contents.Select(ByteString.CopyFrom).Order(KeyOrder).ToList();
        var value = ByteString.CopyFrom(new byte[valueBytes]);
        var all = KeySelector.All;
        var plan = new PagePlan(new() { Key = all.Key, RangeEnd = all.RangeEnd, SortOrder = order });
        var (read, cost, requests, largest) = (new List<ByteString>(), 0L, 0, 0);
        for (; !plan.IsComplete; requests++)
        {
            var request = plan.Next();
            var from = IndexOf(request.Key);
            var count = (request.RangeEnd.Equals(all.RangeEnd) ? keys.Count : IndexOf(request.RangeEnd)) - from;
            var (taken, descends) = ((int)Math.Min(count, request.Limit), request.SortOrder == SortOrder.Descend);
            var page = Enumerable.Range(0, taken).Select(i => keys[descends ? from + count - 1 - i : from + i]);
            var response = new RangeResponse { Header = new(), Count = count, More = taken < count };
            response.Kvs.Add(page.Select(key => new KeyValue { Key = key, Value = value }));
            cost += count + (LoadCost * (descends ? count : taken));
            if (plan.Take(response, headroom: 100))
            {
                largest = read.Count > 0 ? Math.Max(largest, taken) : 0;
                read.AddRange(page);
            }
        }

        Assert.True(read.SequenceEqual(order == SortOrder.Descend ? Enumerable.Reverse(keys) : keys));
        return (cost, requests, largest);

        int IndexOf(ByteString key)
        {
            var index = keys.BinarySearch(key, KeyOrder);
            return index < 0 ? ~index : index;
        }
    }
}
