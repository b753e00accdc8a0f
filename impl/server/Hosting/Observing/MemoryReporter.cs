using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vigil.Server.Memory;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Counts every shortage of memory, and logs a bounded number of them.</summary>
internal sealed partial class MemoryReporter(IMeterFactory meters, TimeProvider time, ILogger<MemoryReporter> logger)
{
    private readonly Dictionary<Shortage, LineRate> _lines = Enum.GetValues<Shortage>()
        .ToDictionary(static shortage => shortage, _ => new LineRate(time, maxLines: 1, TimeSpan.FromSeconds(10)));

    private readonly Counter<long> _count = Instruments.Of(meters).CreateCounter<long>(
        "vigil_memory_shortages_total", description: "Calls and messages that were given up for lack of memory.");

    /// <summary>Reports a shortage in a share of the memory.</summary>
    public void Report(string share, Shortage shortage)
    {
        var (action, effect) = shortage switch
        {
            Shortage.Rejected => ("rejected", "a call was rejected"),
            Shortage.Aborted => ("aborted", "the call of a stalled client was ended"),
            _ => ("dropped", "a message from another member was dropped"),
        };
        _count.Add(1, new("share", share), new("action", action));
        if (_lines[shortage].Take() is { } omitted)
        {
            Log(share, effect, omitted);
        }
    }

    [LoggerMessage(
        1, LogLevel.Warning,
        "The memory for {Share} is in use, so {Effect} ({Omitted} more since the last such line). Reduce the load, or"
        + " give the member more memory")]
    private partial void Log(string share, string effect, long omitted);
}
