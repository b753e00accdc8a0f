using System.Collections.Concurrent;
using System.ComponentModel;
using System.IO.Abstractions.TestingHelpers;
using System.Security.Cryptography;
using System.Threading.Channels;
using DynamicData.Binding;
using FakeItEasy;
using FsCheck;
using FsCheck.Fluent;
using Microsoft.FSharp.Control;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using NSubstitute;
using Vigil.Sim.Concurrency;
using Xunit;

namespace Vigil.Samples.Packages.Operations;

/// <summary>Each test declares the operations of a class with a reported race. No race is written out.</summary>
public sealed class ReportedRaces
{
    private static readonly Gen<int> Numbers = Gen.Choose(1, 3);

    public interface IBell
    {
        event Action<List<int>> Rung;

        int Pitch();

        void Ring();
    }

    /// <summary>github.com/dotnet/runtime/pull/132230: a canceled read can still take an item.</summary>
    [Fact]
    public Task CanceledRead() => Concurrently.Test(Channel.CreateUnbounded<int>)
        .Operation(Numbers, (channel, item) => channel.Writer.TryWrite(item))
        .Operation((channel, token) => channel.Reader.ReadAsync(token))
        .CheckAsync();

    /// <summary>github.com/FakeItEasy/FakeItEasy/issues/1460: an assertion overlooks a concurrent call.</summary>
    [Fact]
    public Task RecordedCalls() => Concurrently.Test(() => A.Fake<IBell>())
        .Operation(bell => bell.Ring())
        .Finally(bell => A.CallTo(() => bell.Ring()).MustHaveHappened(Repeated.Exactly.Twice) is not null, "RangTwice")
        .CheckAsync();

    /// <summary>github.com/FakeItEasy/FakeItEasy/issues/1569: a fake cannot be configured during a call.</summary>
    [Fact]
    public Task ConfiguredFake() => Concurrently.Test(() => A.Fake<IBell>())
        .Operation(bell => bell.Ring()).OnThread(1)
        .Operation(Numbers, (bell, pitch) => { A.CallTo(() => bell.Pitch()).Returns(pitch); }, "Configure").OnThread(2)
        .CheckAsync();

    /// <summary>github.com/nsubstitute/NSubstitute/pull/563: a concurrent subscription is lost.</summary>
    [Fact]
    public Task SubstituteEvent() => Concurrently.Test(() => Substitute.For<IBell>())
        .Operation(Numbers, (bell, id) => bell.Rung += heard => heard.Add(id), "Subscribe")
        .Finally(bell => Collect(heard => bell.Rung += NSubstitute.Raise.Event<Action<List<int>>>(heard)), "Raise")
        .CheckAsync();

    /// <summary>github.com/fsharp/fslang-suggestions/issues/992: a concurrent subscription is lost.</summary>
    [Fact]
    public Task FSharpSubscription() => Concurrently.Test(() => new FSharpEvent<List<int>>())
        .Operation(Numbers, (rung, id) => rung.Publish.AddHandler((_, heard) => heard.Add(id)), "AddHandler")
        .Operation(rung => Collect(rung.Trigger), "Trigger")
        .CheckAsync();

    /// <summary>github.com/JamesNK/Newtonsoft.Json/issues/1279: a shared trace writer corrupts its queue.</summary>
    [Fact]
    public Task TraceWriter() => Concurrently.Test(() => new MemoryTraceWriter())
        .Operation(writer => writer.Trace(TraceLevel.Info, "text", null))
        .Operation(writer => writer.GetTraceMessages().Count())
        .CheckAsync();

    /// <summary>github.com/TestableIO/System.IO.Abstractions/issues/784: a flush fails during a deletion.</summary>
    [Fact]
    public Task MockFile() => Concurrently.Test(OpenFile)
        .Operation(open => open.File.WriteByte(1)).OnThread(1)
        .Operation(open => open.File.Flush()).OnThread(1)
        .Operation(open => open.Disk.File.Delete("/letter")).OnThread(2)
        .CheckAsync();

    /// <summary>github.com/reactivemarbles/DynamicData/issues/1110: a new subscriber misses a change.</summary>
    [Fact]
    public Task ChangedValue() => Concurrently.Test(() => new Shop())
        .Operation(Numbers, (shop, price) => shop.Price = price).OnThread(1)
        .Operation(shop => { shop.WhenValueChanged(its => its.Price).Subscribe(shop.Show); }, "Subscribe").OnThread(2)
        .Finally(shop => shop.Shown)
        .CheckAsync();

    /// <summary>github.com/dotnet/runtime/issues/120794: LINQ fails on a dictionary that changes.</summary>
    [Fact]
    public Task SortedDictionary() => Concurrently.Test(() => new ConcurrentDictionary<int, int>())
        .Operation(Numbers, (map, key) => map.TryAdd(key, key))
        .Operation(map => map.OrderBy(pair => pair.Value).ToList())
        .CheckAsync();

    /// <summary>github.com/dotnet/runtime/issues/107694: threads share a hash algorithm.</summary>
    [Fact]
    public Task SharedHash() => Concurrently.Test(SHA256.Create)
        .Operation(Numbers, (hash, length) => hash.ComputeHash(new byte[length])[0])
        .CheckAsync();

    private static List<int> Collect(Action<List<int>> raise)
    {
        List<int> heard = [];
        raise(heard);
        return heard;
    }

    private static (MockFileSystem Disk, Stream File) OpenFile()
    {
        var disk = new MockFileSystem();
        return (disk, disk.File.Open("/letter", FileMode.Create, FileAccess.Write, FileShare.Delete));
    }

    public sealed class Shop : INotifyPropertyChanged
    {
        public event PropertyChangedEventHandler? PropertyChanged;

        public int? Shown { get; private set; }

        public int Price
        {
            get;
            set
            {
                field = value;
                PropertyChanged?.Invoke(this, new PropertyChangedEventArgs(nameof(Price)));
            }
        }

        public void Show(int price) => Shown = price;
    }
}
