using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <content>Logs and metrics.</content>
public sealed partial class VigilStore
{
    private const int MaxEarlyMessages = 100;

    /// <summary>The messages that wait for <see cref="EnableTelemetry"/>. It is its own lock.</summary>
    private readonly List<Action<ILogger>> _earlyMessages = [];
    private volatile StoreTelemetry? _telemetry;
    private bool _isTelemetryEnabled;

    /// <summary>Starts to write logs, and to publish metrics with the meter <c>Vigil.Embedded</c>.</summary>
    /// <param name="loggerFactory">Creates the logger of the category <c>Vigil.Embedded.VigilStore</c>.</param>
    /// <param name="meterFactory">
    /// Creates the meter, or <see langword="null"/> for a meter that ends when the store closes.
    /// </param>
    /// <remarks>Only the first call has an effect. <c>AddVigilStore</c> calls this method for you.</remarks>
    public void EnableTelemetry(ILoggerFactory loggerFactory, IMeterFactory? meterFactory = null)
    {
        ArgumentNullException.ThrowIfNull(loggerFactory);
        if (!Interlocked.Exchange(ref _isTelemetryEnabled, true))
        {
            _telemetry = new StoreTelemetry(_backend, loggerFactory, meterFactory);
            Log(static _ => { });
        }
    }

    /// <summary>Logs a message, or keeps it for later: a host reads its configuration before it has a logger.</summary>
    internal void Log(Action<ILogger> message)
    {
        lock (_earlyMessages)
        {
            if (_telemetry is { Logger: var logger })
            {
                _earlyMessages.ForEach(early => early(logger));
                _earlyMessages.Clear();
                message(logger);
            }
            else if (_earlyMessages.Count < MaxEarlyMessages)
            {
                _earlyMessages.Add(message);
            }
        }
    }

    private Task<T> RunAsync<TRequest, T>(
        string operation,
        TRequest request,
        Func<IStoreBackend, TRequest, CancellationToken, Task<T>> run,
        CancellationToken cancellationToken)
    {
        if (_telemetry is not { } telemetry)
        {
            return run(_backend, request, cancellationToken);
        }

        using (CallerContext.Leave())
        {
            return telemetry.MeasureAsync(operation, request, run, cancellationToken);
        }
    }
}
