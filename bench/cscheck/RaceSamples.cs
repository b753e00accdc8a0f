using System.Collections.Concurrent;
using System.IO.Abstractions.TestingHelpers;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading.Channels;
using CsCheck;
using DynamicData.Binding;
using FakeItEasy;
using Microsoft.FSharp.Control;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using static Vigil.Samples.Packages.Operations.ReportedRaces;

namespace Vigil.Bench.Races;

/// <summary>Runs 100 iterations of <c>SampleParallel</c>.</summary>
/// <param name="isSerialized">True to hold a lock around each call. Such a control run must pass.</param>
internal delegate void RaceSample(bool isSerialized);

/// <summary>The operations of the reported races, adapted to CsCheck, which compares only final states.</summary>
/// <remarks>Where Vigil's test restricts operations to a thread, these operations share a lock.</remarks>
internal static class RaceSamples
{
    public static OrderedDictionary<string, RaceSample> All { get; } = new()
    {
        ["CanceledRead"] = Declare(
            () => new CancelableReads(),
            reads => reads.CountItems(),
            (reads, item) => reads.Write(item),
            (reads, _) => reads.StartRead(),
            (reads, _) => reads.Dispose()),
        ["RecordedCalls"] = Declare(
            () => (Bell: A.Fake<IBell>(), Calls: new StrongBox<int>()),
            state => HasRung(state.Bell, state.Calls.Value),
            (state, _) =>
            {
                state.Bell.Ring();
                Interlocked.Increment(ref state.Calls.Value);
            }),
        ["ConfiguredFake"] = Declare(
            () => (Bell: A.Fake<IBell>(), Caller: new Lock(), Setup: new Lock()),
            state => state.Bell.Pitch(),
            (state, _) => Locked(state.Caller, state.Bell.Ring),
            (state, pitch) => Locked(state.Setup, () => A.CallTo(() => state.Bell.Pitch()).Returns(pitch))),
        ["SubstituteEvent"] = Declare(
            () => NSubstitute.Substitute.For<IBell>(),
            bell => Collect(heard => bell.Rung += NSubstitute.Raise.Event<Action<List<int>>>(heard)),
            (bell, number) => bell.Rung += heard => heard.Add(number)),
        ["FSharpSubscription"] = Declare(
            () => new FSharpEvent<List<int>>(),
            source => Collect(source.Trigger),
            (source, number) => source.Publish.AddHandler((_, heard) => heard.Add(number)),
            (source, _) => Collect(source.Trigger)),
        ["TraceWriter"] = Declare(
            () => new MemoryTraceWriter(),
            writer => writer.GetTraceMessages().Count(),
            (writer, _) => writer.Trace(TraceLevel.Info, "text", null),
            (writer, _) => GC.KeepAlive(writer.GetTraceMessages().Count())),
        ["MockFile"] = Declare(
            OpenFile,
            state => state.Disk.FileExists("/letter"),
            (state, _) => Locked(state.Writer, () => state.File.WriteByte(1)),
            (state, _) => Locked(state.Writer, state.File.Flush),
            (state, _) => Locked(state.Deleter, () => state.Disk.File.Delete("/letter"))),
        ["ChangedValue"] = Declare(
            () => (Shop: new Shop(), Writer: new Lock(), Reader: new Lock()),
            state => (state.Shop.Shown, state.Shop.Price),
            (state, price) => Locked(state.Writer, () => state.Shop.Price = price),
            (state, _) => Locked(
                state.Reader, () => state.Shop.WhenValueChanged(shop => shop.Price).Subscribe(state.Shop.Show))),
        ["SortedDictionary"] = Declare(
            () => new ConcurrentDictionary<int, int>(),
            map => map.Count,
            (map, key) => map.TryAdd(key, key),
            (map, _) => GC.KeepAlive(map.OrderBy(pair => pair.Value).ToList())),
        ["SharedHash"] = Declare(
            () => (Hash: SHA256.Create(), Sum: new StrongBox<int>()),
            state => state.Sum.Value,
            (state, length) => Interlocked.Add(ref state.Sum.Value, state.Hash.ComputeHash(new byte[length])[0])),
    };

    private static RaceSample Declare<T>(Func<T> create, Func<T, object> readState, params Action<T, int>[] calls) =>
        isSerialized =>
        {
            var operations = calls.Select((call, index) => Gen.Int[1, 3].Operation<(T Value, Lock Gate)>(
                argument => $"operation {index}({argument})",
                isSerialized
                    ? (instance, argument) => Locked(instance.Gate, () => call(instance.Value, argument))
                    : (instance, argument) => call(instance.Value, argument)));
            Gen.Const(() => (Value: create(), Gate: new Lock())).SampleParallel(
                [.. operations],
                equal: (first, second) => Equals(readState(first.Value), readState(second.Value)),
                print: _ => "",
                iter: 100);
        };

    private static void Locked(Lock gate, Action action)
    {
        lock (gate)
        {
            action();
        }
    }

    private static bool HasRung(IBell bell, int times) => Xunit.Record.Exception(
        () => A.CallTo(() => bell.Ring()).MustHaveHappened(Repeated.Exactly.Times(times))) is null;

    private static string Collect(Action<List<int>> raise)
    {
        List<int> heard = [];
        raise(heard);
        return string.Join(',', heard);
    }

    private static (MockFileSystem Disk, Stream File, Lock Writer, Lock Deleter) OpenFile()
    {
        var disk = new MockFileSystem();
        return (disk, disk.File.Open("/letter", FileMode.Create, FileAccess.Write, FileShare.Delete), new(), new());
    }

    /// <summary>A channel whose pending reads are canceled on disposal.</summary>
    private sealed class CancelableReads : IDisposable
    {
        private readonly Channel<int> _channel = Channel.CreateUnbounded<int>();
        private readonly CancellationTokenSource _stop = new();
        private readonly ConcurrentQueue<Task<int>> _reads = new();

        public void Write(int item) => _channel.Writer.TryWrite(item);

        public void StartRead() => _reads.Enqueue(_channel.Reader.ReadAsync(_stop.Token).AsTask());

        public void Dispose() => _stop.Cancel();

        /// <summary>Counts the items that were read or are still in the channel.</summary>
        public int CountItems()
        {
            Dispose();
            Task.WaitAny(Task.WhenAll(_reads));
            return _reads.Count(read => read.IsCompletedSuccessfully) + _channel.Reader.Count;
        }
    }
}
