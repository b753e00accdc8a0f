using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Counts every shortage of memory, and logs a bounded number of them.</summary>
internal sealed partial class MemoryReporter
{
    private readonly ILogger _logger;
    private readonly Dictionary<Shortage, Tally> _tallies;

    public MemoryReporter(IMeterFactory meters, TimeProvider time, ILogger<MemoryReporter> logger)
    {
        _logger = logger;
        _tallies = new()
        {
            [Shortage.Rejected] = new("rejected", "a call was rejected", time),
            [Shortage.Aborted] = new("aborted", "the call of a stalled client was aborted", time),
            [Shortage.Dropped] = new("dropped", "a message from another member was dropped", time),
        };
        Instruments.Of(meters).CreateObservableCounter(
            "vigil_memory_shortages_total",
            () => _tallies.Values.Select(static tally => tally.Measure()),
            description: "Calls and messages that were rejected, aborted or dropped for lack of memory.");
    }

    /// <summary>Reports a shortage in a share of the memory.</summary>
    public void Report(string share, Shortage shortage)
    {
        var tally = _tallies[shortage];
        tally.Add();
        if (tally.Lines.Take() is { } omitted)
        {
            Log(share, tally.Effect, omitted);
        }
    }

    [LoggerMessage(
        1, LogLevel.Warning,
        "The memory for {Share} is in use, so {Effect} ({Omitted} earlier messages suppressed). Reduce the load, or"
        + " give the member more memory")]
    private partial void Log(string share, string effect, long omitted);

    private sealed class Tally(string action, string effect, TimeProvider time)
    {
        private long _count;

        public string Effect => effect;

        public LineRate Lines { get; } = new(time, maxLines: 1, TimeSpan.FromSeconds(10));

        public void Add() => Interlocked.Increment(ref _count);

        public Measurement<long> Measure() =>
            new(Interlocked.Read(ref _count), new KeyValuePair<string, object?>("action", action));
    }
}
