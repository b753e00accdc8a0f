using Vigil.Core;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Stores;

/// <summary>A reader waits only while its stream has nothing to read.</summary>
/// <remarks>A stream that never wakes its reader is still linearizable, so this property needs an invariant.</remarks>
[SharesWorker]
public sealed class WakeUpTests
{
    [Simulated(Executions = 200)]
    public Task No_reader_waits_without_a_reason() => Concurrently.Test(() => new Readers())
        .Operation(readers => readers.Watched.Store.PutBoth("y")).OnThread(1)
        .Operation(readers => readers.Watched.Install()).OnThread(1)
        .Operation(Revisions, (readers, at) => readers.Watched.Store.Compact(at).IsOk, "Compact").OnThread(1)
        .Operation(Revisions, (readers, start) => readers.Watched.Create(start))
        .Operation(Indexes, (readers, id) => readers.Stream.Cancel(id))
        .Operation(readers => readers.Stream.RequestProgress())
        .Operation(readers => readers.Stream.NotifyProgress())
        .Operation(readers => readers.Stream.Refuse("rejected"))
        .Operation(readers => readers.OpenAnother()).OnThread(2)
        .Operation(readers => readers.Watched.Other.Dispose(), "CloseOther").OnThread(3)
        .Operation(readers => readers.Dispose(), "CancelReaders").OnThread(3)
        .CheckInvariantAsync(readers => readers.AssertIdle());

    /// <summary>Reads all streams of a store in the background.</summary>
    private sealed class Readers : IDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly List<(WatchStream Stream, Task Reading)> _readers;

        public Readers() => _readers = [(Stream, ReadAsync(Stream)), (Watched.Other, ReadAsync(Watched.Other))];

        public WatchedStore Watched { get; } = new();

        public WatchStream Stream => Watched.Stream;

        public void OpenAnother()
        {
            var stream = Watched.Store.OpenStream();
            stream.Create(new WatchOptions { Range = KeyRange.All });
            _readers.Add((stream, ReadAsync(stream)));
        }

        public void Dispose() => _stop.Cancel();

        public void AssertIdle()
        {
            foreach (var (stream, reading) in _readers)
            {
                Assert.Null(reading.Exception);
                Assert.Equal(_stop.IsCancellationRequested || stream.IsClosed, reading.IsCompleted);
                Assert.True(reading.IsCompleted || !stream.TryRead(out _), "The reader was not woken.");
            }
        }

        private Task<int> ReadAsync(WatchStream stream) => stream.ReadAllAsync(_stop.Token).CountAsync().AsTask();
    }
}
