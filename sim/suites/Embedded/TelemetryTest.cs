using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>The health probe, the gauges and the log of a store are right before and after its disk fails.</summary>
internal sealed class TelemetryTest(SimWorld world) : ILoggerFactory, ILogger, IMeterFactory
{
    private readonly List<LogLevel> _logged = [];
    private Meter? _meter;

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        using var test = new TelemetryTest(world);
        var options = new WorldOptions { Embedding = Embedding.Durable };
        var app = new EmbeddedApp(world.Scheduler, options, (law, message) => world.Fail(law.Name, message));
        var running = Task.CompletedTask;
        await app.StartAsync(store => running = app.Process.Spawn("main", () => test.UseAsync(store, app.Disk)));
        await running;
    }

    public void Dispose() => _meter?.Dispose();

    Meter IMeterFactory.Create(MeterOptions options) => _meter = new Meter(options);

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) => _logged.Add(logLevel);

    private async Task UseAsync(VigilStore store, DiskImage disk)
    {
        var isLogged = false;
        store.Log(logger => isLogged = logger.IsEnabled(LogLevel.Debug));
        store.EnableTelemetry(this, this);
        world.Check(isLogged, "An early message hasn't reached the logger of the application.");
        var keys = world.Choose("keys", 4);
        for (var key = 0; key < keys; key++)
        {
            await store.PutAsync($"{key}", "");
        }

        await store.Backend.ProbeAsync(CancellationToken.None);
        var gauges = ReadGauges();
        world.Check(
            (gauges["vigil.store.keys"], gauges["vigil.store.revision"]) == (keys, keys + 1),
            $"After {keys} puts, the gauges are {string.Join(", ", gauges)}.");

        await HangAsync(store, disk);
        world.Log("disk", "fails");
        var failsSync = world.Choose("fault", 2) == 0;
        disk.Faults = failsSync ? new() { FailSyncPercent = 100 } : new() { FailWritePercent = 100 };
        await RequireFailureAsync("A put", store.PutAsync("lost", ""));
        await world.Delay(TimeSpan.FromSeconds(1));
        await RequireFailureAsync("The health probe", store.Backend.ProbeAsync(CancellationToken.None));
        world.Check(ReadGauges().Count == 0, "A store that has stopped still reports gauges.");
        world.Check(
            _logged.Order().SequenceEqual([LogLevel.Information, LogLevel.Warning, LogLevel.Critical]),
            $"For a start, a failed put and a stop, the store has logged: {string.Join(", ", _logged)}.");
    }

    /// <summary>While the disk hangs, the renewals of a lease fail, and the store doesn't count as healthy.</summary>
    private async Task HangAsync(VigilStore store, DiskImage disk)
    {
        var timeToLive = TimeSpan.FromSeconds(2);
        var lease = await store.GrantLeaseAsync(timeToLive);
        await using var renewals = store.KeepLeaseAliveAsync(lease.Id).GetAsyncEnumerator();
        await renewals.MoveNextAsync();
        world.Log("disk", "hangs");
        disk.Faults = new() { HangPercent = 100, Hang = 3 * timeToLive };
        await RequireFailureAsync("A renewal", renewals.MoveNextAsync().AsTask());
        var probe = store.Backend.ProbeAsync(CancellationToken.None);
        await world.Delay(timeToLive / 2);
        world.Check(!probe.IsCompleted, "The health probe passes while the disk hangs.");
        disk.Faults = DiskFaults.None;
        await probe;
        await world.Delay(timeToLive);
    }

    private async Task RequireFailureAsync(string call, Task running)
    {
        await Task.WhenAny(running);
        world.Check(running.Exception?.InnerException is IOException, $"{call} doesn't report the failed disk.");
    }

    private SortedDictionary<string, long> ReadGauges()
    {
        var values = new SortedDictionary<string, long>(StringComparer.Ordinal);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter == _meter)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => values[instrument.Name] = value);
        listener.Start();
        listener.RecordObservableInstruments();
        return values;
    }
}
