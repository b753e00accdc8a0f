using FsCheck;
using Vigil.Core;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The low-level store as application code uses it.</summary>
public sealed class LibraryUseTests
{
    private readonly WatchableStore _store = new();

    [SeededProperty]
    public void Text_is_returned_unchanged_or_rejected(UnicodeString text)
    {
        // UTF-8 can't represent a lone surrogate, which EnumerateRunes replaces.
        var valid = string.Concat(text.Get.EnumerateRunes());
        Assert.Equal((valid, valid), (Bytes.Utf8(valid).ToStringUtf8(), $"{Bytes.Utf8(valid)}"));
        Assert.Equal(valid != text.Get, Record.Exception(() => Bytes.Utf8(text.Get)) is ArgumentException);
    }

    [Fact]
    public void Formats_for_logs_escape_control_characters_and_invalid_bytes()
    {
        var key = Bytes.Utf8("grün\n\u202e");
        var put = new PutOp(key, key) { PrevKv = true };
        _store.Put(put);
        object[] logged = [put, _store.Put(put).Value, new Compare(KeyRange.Prefix(key), 0, 0) { Value = key }];
        Assert.All(logged, item => Assert.Matches(@"^[^\n]*grün\\x0a\\xe2\\x80\\xae[^\n]*$", $"{item}"));
        Assert.Equal(@"a\xff\xc3", Bytes.Wrap([(byte)'a', 0xff, 0xc3]).ToString());
    }

    [Fact]
    public async Task Cancellation_ends_a_busy_reader_and_loses_nothing()
    {
        using var stream = _store.OpenStream();
        using var cancellation = new CancellationTokenSource();
        stream.Create(new WatchOptions { Range = KeyRange.All });
        await using var responses = stream.ReadAllAsync(cancellation.Token).GetAsyncEnumerator();
        Assert.True(await responses.MoveNextAsync());

        _store.Put(new PutOp("a", "1"));
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => responses.MoveNextAsync().AsTask());
        Assert.True(stream.TryRead(out var response));
        Assert.Equal(1, response.Events.Length);
    }

    [Fact]
    public async Task A_second_waiting_reader_is_rejected()
    {
        using var stream = _store.OpenStream();
        var first = stream.WaitToReadAsync(default);
        await Assert.ThrowsAsync<InvalidOperationException>(() => stream.WaitToReadAsync(default).AsTask());
        stream.RequestProgress();
        Assert.True(await first);
    }

    [Fact]
    public void Null_arguments_are_rejected()
    {
        using var stream = _store.OpenStream();
        Action[] calls =
        [
            () => _store.Put(null!), () => _store.Range(null!), () => _store.DeleteRange(null!),
            () => _store.Txn(null!), () => _store.Txn(new TxnOp([], [new TxnOp([null!], [], [])], [])),
            () => _store.Apply(null!), () => stream.Create(null!), () => Bytes.Wrap(null!),
            () => _ = new WatchableStore(snapshot: null!), () => _ = new AutoCompactor(_store, null!, null!),
        ];
        Assert.All(calls, call => Assert.ThrowsAny<ArgumentException>(call));
    }
}
