using System.Text.Json;
using Vigil.Client;
using Vigil.Client.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>Stores that keep watch positions in files and in memory.</summary>
public sealed class CursorStoreTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("vigil-cursors-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("orders")]
    [InlineData("a/b ../ü %2F")]
    public async Task A_saved_position_is_loaded_by_another_store(string name)
    {
        var first = new FileCursorStore(_directory);
        Assert.Null(await first.LoadAsync(name, default));
        await first.SaveAsync(name, new(7), default);
        await first.SaveAsync(name, new(long.MaxValue), default);
        Assert.Equal(new(long.MaxValue), await new FileCursorStore(_directory).LoadAsync(name, default));
        Assert.Equal(_directory, Path.GetDirectoryName(Assert.Single(Directory.GetFiles(_directory))));
    }

    /// <summary>Users have stored these texts, so their meaning must not change.</summary>
    [Theory]
    [InlineData("21")]
    [InlineData("21:cdf818194e3a8c32:20:5a3f00000000beef")]
    [InlineData("21:cdf818194e3a8c32:25:0000000000000000:b3JkZXJzL_8:20:0badf00d")]
    [InlineData("21:cdf818194e3a8c32:20:5a3f00000000beef:0:0123456789abcdef")]
    [InlineData("21:cdf818194e3a8c32:25:0000000000000000:b3JkZXJzL_8:17:0badf00d:18:0123456789abcdef")]
    public async Task The_text_of_a_position_is_kept(string text)
    {
        var store = new FileCursorStore(_directory);
        await store.SaveAsync("a", WatchPosition.Parse($" {text}\r\n"), default);

        var lines = await File.ReadAllLinesAsync(Path.Combine(_directory, "a.cursor"));
        Assert.Equal(["vigil watch cursor 3", text], lines);
        Assert.Equal(WatchPosition.Parse(text), await store.LoadAsync("a", default));
        Assert.Equal(21, WatchPosition.Parse(text).NextRevision);
        Assert.Equal($"\"{text}\"", JsonSerializer.Serialize(JsonSerializer.Deserialize<WatchPosition>($"\"{text}\"")));
    }

    [Theory]
    [InlineData("""{"NextRevision":3}""")]
    [InlineData("""{ "next_revision": "3" }""")]
    [InlineData("""{"NEXT-REVISION":3}""")]
    public void A_position_that_was_saved_as_a_JSON_object_is_read(string json) =>
        Assert.Equal(new(3), JsonSerializer.Deserialize<WatchPosition>(json));

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"Count":3}""")]
    [InlineData("\"3:1\"")]
    public void Other_JSON_is_no_position(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<WatchPosition>(json));

    [Fact]
    public void The_quiet_revisions_of_a_position_of_format_2_follow_its_key() =>
        Assert.Equal(8, WatchPosition.Parse("21:1:20:0000000000000000:YQ:7:0badf00d").Store.QuietFrom);

    /// <summary>Saved positions contain the digest.</summary>
    [Fact]
    public void The_digest_of_the_watched_keys_does_not_change() =>
        Assert.Equal(0x1c1d2be2656106fdUL, ClientWatchOptions.For(KeySelector.Prefix("orders/")).Scope);

    [Fact]
    public async Task Each_name_has_its_own_position()
    {
        foreach (var store in new IWatchCursorStore[] { new FileCursorStore(_directory), new MemoryCursorStore() })
        {
            await store.SaveAsync("a", new(3), default);
            await store.SaveAsync("b", new(4), default);
            Assert.Equal(new(3), await store.LoadAsync("a", default));
            Assert.Equal(new(4), await store.LoadAsync("b", default));
            Assert.Null(await store.LoadAsync("c", default));
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("7\n")]
    [InlineData("vigil watch cursor 1\n")]
    [InlineData("vigil watch cursor 1\nseven\n")]
    [InlineData("vigil watch cursor 1\n-7\n")]
    [InlineData("vigil watch cursor 2\n7:1:6\n")]
    [InlineData("vigil watch cursor 2\n7:1:6:0123\n")]
    [InlineData("vigil watch cursor 3\n7:1:6:0123456789abcdef:0:0123\n")]
    [InlineData("vigil watch cursor 4\n7\n")]
    public async Task A_corrupt_position_file_is_refused_instead_of_ignored(string text)
    {
        var path = Path.Combine(_directory, "a.cursor");
        await File.WriteAllTextAsync(path, text);
        var store = new FileCursorStore(_directory);
        var refused = await Assert.ThrowsAsync<InvalidDataException>(async () => await store.LoadAsync("a", default));
        Assert.Contains(path, refused.Message, StringComparison.Ordinal);
    }

    /// <summary>A crash during a write leaves a partial file; the previous position stays valid.</summary>
    [Fact]
    public async Task A_partially_written_position_is_ignored()
    {
        var store = new FileCursorStore(_directory);
        await store.SaveAsync("a", new(7), default);
        await File.WriteAllTextAsync(Path.Combine(_directory, "a.cursor.part"), "vigil wat");
        Assert.Equal(new(7), await store.LoadAsync("a", default));
        await store.SaveAsync("a", new(8), default);
        Assert.Equal(new(8), await store.LoadAsync("a", default));
    }
}
