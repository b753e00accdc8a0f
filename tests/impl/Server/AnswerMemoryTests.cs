using Microsoft.AspNetCore.Http;
using Vigil.Core;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Answers that each fit are refused if they don't fit together.</summary>
public sealed class AnswerMemoryTests
{
    private const int Megabyte = 1_000_000;

    private readonly AnswerMemory _memory;
    private readonly WatchableStore _store;
    private long _usedBytes;

    public AnswerMemoryTests()
    {
        _memory = new AnswerMemory(heapBytes: 8 * Megabyte, bytes => _usedBytes <= bytes);
        _store = new WatchableStore(new StoreOptions { AnswerMemory = _memory });
        _store.Put(new PutOp("large", Bytes.Wrap(new byte[Megabyte])));
        _store.Put(new PutOp("small", "v"));
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(2, 2)]
    public void Large_answers_share_what_is_free(int usedMegabytes, int served)
    {
        _usedBytes = usedMegabytes * Megabyte;
        for (var call = 0; call < served; call++)
        {
            Read("large");
        }

        Assert.Throws<InsufficientMemoryException>(() => Read("large"));
        Assert.Single(Read("small").Kvs);
    }

    [Fact]
    public void A_watch_holds_memory_until_its_events_were_sent()
    {
        Read("large");
        Read("large");
        for (var i = 0; i < 3; i++)
        {
            _memory.Begin(new DefaultHttpContext().Response, copies: 2);
            Watch();
            _memory.Release();
        }

        Watch();
        Assert.Throws<InsufficientMemoryException>(Watch);
    }

    private void Watch()
    {
        using var stream = _store.OpenStream();
        stream.Create(new WatchOptions { Range = KeyRange.Exact("large"), StartRevision = 1 });
        Assert.True(stream.TryRead(out _) && stream.TryRead(out var response) && response.Events.Length == 1);
    }

    /// <summary>Reads a key in a call that does not end.</summary>
    private RangeResult Read(string key)
    {
        _memory.Begin(new DefaultHttpContext().Response, copies: 2);
        return _store.Range(new RangeOp(KeyRange.Exact(key))).Value;
    }
}
