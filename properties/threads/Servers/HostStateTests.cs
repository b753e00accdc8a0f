using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Vigil.Replica.Hosting;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Http2;
using Vigil.Server.Hosting.Tls;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Servers;

/// <summary>Classes of the host that ordinary requests do not exercise.</summary>
[Trait("Category", "Long")]
public sealed class HostStateTests
{
    [Simulated(Executions = 300)]
    public Task A_rejected_handshake_is_logged_once() => Logging(log => new TlsRefusals(log, new SteppedClock()))
        .Operation(Keys, (state, text) => state.Target.Add(text))
        .Operation(Keys, (state, text) => state.Target.Warn(text))
        .CheckAsync();

    [Simulated(Executions = 300)]
    public Task A_lack_of_descriptors_is_logged_once() => Logging(log => new OpenFiles(100, new SteppedClock(), log))
        .Operation(Gen.Elements(10, 70, 99), (state, descriptor) => state.Target.TryTake(descriptor, others: 0))
        .CheckAsync();

    [Simulated(Executions = 100)]
    public Task Collections_of_the_heap_do_not_overlap() => Concurrently
        .Test(() => new OwnedHeap(new SteppedClock()))
        .Operation(heap => heap.MeasureLiveBytes())
        .Operation(heap => heap.KeepRoom())
        .WithMaxCalls(before: 0, perThread: 1, after: 0)
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 100)]
    public Task A_connection_is_admitted_once() => Concurrently.Test(() => new ConnectionAdmission(() => Stream.Null))
        .Operation(admission => admission.TryAdmit())
        .Operation(admission => admission.Dispose())
        .CheckAsync();

    [Simulated(Executions = 300)]
    public Task Canceled_work_frees_its_slot() => Concurrently.Test(() => new BoundedWork())
        .Operation((work, token) => Record.ExceptionAsync(() => work.DoAsync(() => 1, token)), "Do")
        .CheckInvariantAsync(work => work.DoAsync(() => true, default).Result);

    [Simulated(Executions = 100)]
    public Task Channels_to_peers_can_be_opened_while_they_are_closed() => Concurrently
        .Test(() => new PeerChannels { TimeLimit = TimeSpan.FromSeconds(1) })
        .Operation(Ids, (channels, port) => Assert.NotNull(channels.Connect($"http://127.0.0.1:{port}")), "Connect")
        .Operation(channels => channels.Dispose())
        .WithoutValues()
        .CheckAsync();

    private static ConcurrentTest<(T Target, LevelLog Log)> Logging<T>(Func<LevelLog, T> create)
    {
        return Concurrently.Test(CreateWithLog).Finally(state => state.Log.Levels.Order());

        (T Target, LevelLog Log) CreateWithLog()
        {
            var log = new LevelLog();
            return (create(log), log);
        }
    }

    private sealed class LevelLog : ILogger<OpenFiles>
    {
        public ConcurrentQueue<LogLevel> Levels { get; } = new();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => Levels.Enqueue(logLevel);
    }
}
