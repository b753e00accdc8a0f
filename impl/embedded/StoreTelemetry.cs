using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>The logs and the metrics of a store.</summary>
internal sealed class StoreTelemetry
{
    private const string MeterName = "Vigil.Embedded";

    private static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10],
    };

    private readonly IStoreBackend _backend;
    private readonly Meter _meter;
    private readonly Histogram<double> _durations;

    public StoreTelemetry(IStoreBackend backend, ILoggerFactory loggers, IMeterFactory? meters)
    {
        var engine = backend.Engine;
        (_backend, Name, Logger) = (backend, engine?.Name ?? "remote", loggers.CreateLogger<VigilStore>());
        _meter = meters?.Create(MeterName) ?? new Meter(MeterName);
        _durations = _meter.CreateHistogram(
            "vigil.store.operation.duration", "s", "The duration of reads and writes.", advice: Buckets);
        Observe("revision", "{revision}", "The current revision.", () => backend.CurrentRevision);
        Observe("compact_revision", "{revision}", "The oldest readable revision.", () => backend.CompactRevision);
        if (engine?.Store is { } store)
        {
            Observe("keys", "{key}", "The number of keys.", () => store.Segments.Measure().Live.Count);
            Observe("size", "By", "The size of all retained versions.", () => store.SizeBytes);
            Observe("leases", "{lease}", "The number of leases.", () => store.ReadStats().Leases);
            Observe("watches", "{watch}", "The number of running watches.", () => store.ReadStats().Watchers);
        }

        Logger.Opened(Name, backend.CurrentRevision);
        backend.Closed.UnsafeRegister(_ => End(engine), null);
    }

    /// <summary>Distinguishes the stores of a process.</summary>
    public string Name { get; }

    public ILogger Logger { get; }

    private KeyValuePair<string, object?> NameTag => new("vigil.store.name", Name);

    /// <summary>Runs a request, and records its duration and its failure.</summary>
    public async Task<T> MeasureAsync<TRequest, T>(
        string operation,
        TRequest request,
        Func<IStoreBackend, TRequest, CancellationToken, Task<T>> run,
        CancellationToken cancellationToken)
    {
        var start = _backend.Time.GetTimestamp();
        var tags = new TagList { NameTag, { "vigil.operation.name", operation } };
        try
        {
            return await run(_backend, request, cancellationToken);
        }
        catch (Exception e)
        {
            tags.Add("error.type", e is StoreException rejection ? rejection.Error.ToString() : e.GetType().FullName);
            if (e is IOException or UnauthorizedAccessException or StoreException { Error: StoreError.NoSpace })
            {
                Logger.OperationFailed(e, operation, Name);
            }

            throw;
        }
        finally
        {
            _durations.Record(_backend.Time.GetElapsedTime(start).TotalSeconds, tags);
        }
    }

    /// <summary>Logs the loss of a lease.</summary>
    public void Follow(LeaseHandle lease) => lease.Lost.UnsafeRegister(
        _ =>
        {
            if (lease.LossCause is { } loss)
            {
                Logger.LeaseLost(loss, lease.Id, Name);
            }
        },
        null);

    /// <remarks>The meter of a factory outlives the store, so a closed store reports no value.</remarks>
    private void Observe(string name, string unit, string description, Func<long> read) => _meter.CreateObservableGauge(
        $"vigil.store.{name}",
        IEnumerable<Measurement<long>> () => _backend.Closed.IsCancellationRequested ? [] : [new(read(), NameTag)],
        unit,
        description);

    private void End(StoreEngine? engine)
    {
        if (engine?.ClosedException() is IOException failure)
        {
            Logger.Stopped(failure, Name);
        }

        // This has no effect on the meter of a factory.
        _meter.Dispose();
    }
}
