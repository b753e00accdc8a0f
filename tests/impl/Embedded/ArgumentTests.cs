using System.Text;
using Vigil.Core;
using Vigil.Embedded;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>Keys and values can be text, arrays, spans, memory regions or <see cref="Bytes"/>.</summary>
public sealed class ArgumentTests : IDisposable
{
    private readonly VigilStore _store = VigilStore.CreateInMemory();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Text_is_never_converted_with_loss()
    {
        await using var store = VigilStore.CreateInMemory();
        await store.PutAsync("latin1", new byte[] { 0x43, 0x61, 0x66, 0xE9 });

        var decoding = await Assert.ThrowsAsync<DecoderFallbackException>(() => store.GetStringAsync("latin1"));
        var encoding = await Assert.ThrowsAsync<EncoderFallbackException>(() => store.PutAsync("key\ud800", "v"));

        Assert.Contains("at byte 3 (0xE9)", decoding.Message, StringComparison.Ordinal);
        Assert.Contains("U+D800 at index 3", encoding.Message, StringComparison.Ordinal);
        Assert.Equal(@"Caf\xe9", $"{Assert.Single((await store.GetAsync(KeyRange.All)).Kvs).Value}");
    }

    [Fact]
    public void Every_form_converts_to_a_copy()
    {
        var array = "k"u8.ToArray();
        ReadOnlyMemory<byte> memory = array;
        Bytes[] values = ["k", array, "k"u8, array.AsSpan(), memory, array.AsMemory()];
        KeyRange[] ranges = ["k", array, "k"u8, array.AsSpan(), memory, array.AsMemory(), values[0]];
        Bytes[] empty = [Array.Empty<byte>(), ""u8, Bytes.Empty.Span, Bytes.Empty.Memory, default];
        Array.Clear(array);

        Assert.All(values, value => Assert.Equal("k", value.ToString()));
        Assert.All(ranges, range => Assert.Equal(KeyRange.Exact("k"), range));
        Assert.All(empty, value => Assert.True(value.IsEmpty));
    }

    [Fact]
    public async Task Calls_that_were_written_for_memory_regions_keep_their_meaning()
    {
        var (key, buffer) = ("k"u8.ToArray(), "value"u8.ToArray());

        await _store.PutAsync(key, new(buffer, 1, 2));
        await _store.PutAsync(buffer.AsMemory(), new(key));
        Array.Clear(buffer);

        Assert.Equal("al", await _store.GetStringAsync("k"));
        Assert.Equal("k", await _store.GetStringAsync("value"));
        Assert.Equal(nameof(ReadOnlyMemory<>), Overloads.Choose(key));
    }

    [Fact]
    public async Task Null_is_rejected()
    {
        byte[] missing = null!;
        Func<Task>[] calls =
        [
            () => _store.PutAsync("k", missing), () => _store.PutAsync(new byte[1], missing),
            () => _store.PutAsync(new byte[1].AsMemory(), missing), () => _store.PutAsync(new PutOp("k", missing)),
            () => _store.CompareAndSwapAsync("k", 0, missing), () => _store.CompareAndSwapAsync("k", missing, "v"),
            () => _store.DeleteAsync(KeyRange.Prefix(missing)), () => _store.GetAsync(missing),
            () => _store.PutAsync("k", null!), () => _store.PutAsync(new PutOp("k", null!)),
            () => _store.GetStringAsync(null!), () => _store.CompareAndSwapAsync("k", null, null!),
        ];

        await Assert.AllAsync(calls, Assert.ThrowsAsync<ArgumentNullException>);
    }

    private static class Overloads
    {
        public static string Choose(Bytes _) => nameof(Bytes);

        public static string Choose(ReadOnlyMemory<byte> _) => nameof(ReadOnlyMemory<>);
    }
}
