using System.Diagnostics.Metrics;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>The durations of the send loops of watch streams, with etcd's names. Thread-safe.</summary>
internal sealed class WatchMetrics(Meter meter, TimeProvider time) : IWatchObserver
{
    private readonly Histogram<double> _events =
        Add(meter, "watch_stream_duration", "Time to send the events that a stream had ready.");

    private readonly Histogram<double> _perEvent =
        Add(meter, "watch_stream_duration_per_event", "Time to send a stream's ready events, per event.");

    private readonly Histogram<double> _control =
        Add(meter, "control_stream_duration", "Time to send responses without events.");

    private readonly Histogram<double> _progress =
        Add(meter, "progress_duration", "Time to send progress notifications to idle watchers.");

    public long Begin() => time.GetTimestamp();

    public void Sent(long begin, int events)
    {
        var seconds = time.GetElapsedTime(begin).TotalSeconds;
        if (events == 0)
        {
            _control.Record(seconds);
            return;
        }

        _events.Record(seconds);
        _perEvent.Record(seconds / events);
    }

    public void Notified(long begin) => _progress.Record(time.GetElapsedTime(begin).TotalSeconds);

    private static Histogram<double> Add(Meter meter, string name, string help) =>
        Instruments.AddDurations(meter, $"etcd_debugging_server_watch_send_loop_{name}_seconds", help, 0.001, 14);
}
