using System.Text;
using Vigil.Server.Bolt;
using Vigil.Server.Hosting.Migration;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>bbolt files of all shapes are read as they were written.</summary>
public sealed class BoltWriterTests
{
    /// <summary>From an empty bucket to three levels, and values around and far above the size of a page.</summary>
    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(3, 4000)]
    [InlineData(4, 2016)]
    [InlineData(5, 200_000)]
    [InlineData(343, 2000)]
    [InlineData(50_000, 10)]
    public void A_bucket_is_read_as_it_was_written(int count, int bytes)
    {
        var records = Enumerable.Range(0, count).Select(i => BoltRecord.Of(
            Encoding.UTF8.GetBytes($"{i:d8}"), [.. Enumerable.Repeat((byte)(i % 251), bytes)])).ToList();
        var (length, parts) = BoltWriter.Write([("a", records), ("b", [])]);
        using var file = new FileStream(
            Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, 0, FileOptions.DeleteOnClose);
        foreach (var part in parts)
        {
            file.Write(part.Span);
        }

        var bolt = Assert.IsType<BoltFile>(BoltFile.Open(file.SafeFileHandle));
        Assert.Equal((length, length), (file.Length, bolt.Bytes));
        var buckets = bolt.Buckets().ToList();
        Assert.Equal(
            records.Select(static one => Convert.ToHexString([.. one.Key, .. one.Read()])),
            bolt.ItemsOf(buckets[0]).Select(static one => Convert.ToHexString([.. one.Key.Span, .. one.Value.Span])));
        Assert.Empty(bolt.ItemsOf(buckets[1]));
    }
}
