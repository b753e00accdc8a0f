using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>The audit log, with one line per change. Thread-safe.</summary>
/// <remarks>
/// One thread writes the lines, in order, and a call is answered when its line is written. The log never stops changes:
/// if lines can't be written, or not in time, calls are answered without waiting for them, and what does not fit into
/// memory meanwhile is lost. Lost lines are counted and reported, also in the next line of the log.
/// </remarks>
internal sealed partial class AuditLog : IHostedLifecycleService, IDisposable
{
    /// <summary>The maximum size of the lines that wait to be written; a single line may be longer.</summary>
    private const long MaxWaitingBytes = 16 << 20;

    /// <summary>The time that a call waits for its line.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The time that the end of the process waits for the last lines.</summary>
    private static readonly TimeSpan TimeoutAtEnd = TimeSpan.FromSeconds(5);

    private readonly BlockingCollection<Line> _lines = [];
    private readonly string? _path;
    private readonly AuditFile _file;
    private readonly TimeProvider _time;
    private readonly ILogger<AuditLog> _logger;

    /// <summary>Limits the reports of lost lines in the server's log.</summary>
    private readonly LineRate _reports;
    private Task _writing = Task.CompletedTask;
    private long _waitingBytes;
    private long _lost;

    /// <summary>The number of lost lines that no line has reported yet.</summary>
    private long _unreported;

    /// <summary>Whether calls do not wait for their lines, since one has waited too long.</summary>
    private volatile bool _isLate;

    /// <param name="options">The server's options.</param>
    /// <param name="meters">The host's meters.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Logs write failures.</param>
    public AuditLog(
        IOptions<VigilServerOptions> options, IMeterFactory meters, TimeProvider time, ILogger<AuditLog> logger)
    {
        (_path, _time, _logger) = (options.Value.Observing.AuditLog, time, logger);
        _reports = new LineRate(time, maxLines: 1, TimeSpan.FromMinutes(1));
        _file = new AuditFile(options.Value.Observing, IsUnrotated);
        Instruments.Of(meters).CreateObservableCounter(
            "vigil_audit_lines_lost_total", () => Interlocked.Read(ref _lost), null,
            "Changes missing from the audit log because it could not be written.");
    }

    /// <summary>Adds a line, and waits until it is written, but not for long.</summary>
    /// <param name="text">The line, a JSON object, with its line break.</param>
    public async Task AddAsync(ReadOnlyMemory<byte> text)
    {
        var lost = Interlocked.Exchange(ref _unreported, 0);
        if (lost > 0)
        {
            text = (byte[])[.. Encoding.ASCII.GetBytes($"{{\"lost\":{lost},"), .. text.Span[1..]];
        }

        var line = new Line(text, lost);
        var waiting = Interlocked.Add(ref _waitingBytes, text.Length);
        if ((waiting > MaxWaitingBytes && waiting > text.Length) || !TryAdd(line))
        {
            Interlocked.Add(ref _waitingBytes, -text.Length);
            Lose(line, "lines are written more slowly than they arrive");
            return;
        }

        if (_isLate)
        {
            return;
        }

        try
        {
            await line.Written.Task.WaitAsync(Timeout, _time);
        }
        catch (TimeoutException)
        {
            _isLate = true;
            IsLate();
        }
    }

    /// <exception cref="StartException">The file can't be written.</exception>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        if (_path is null)
        {
            return Task.CompletedTask;
        }

        try
        {
            _file.Open();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartException($"--audit-log {_path} can't be written: {e.Message}", e);
        }

        // The thread is blocked while nobody reads the pipe that the log may go to, so it is not one of the pool.
        _writing = Task.Factory.StartNew(
            WriteAll, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits for the last lines, when no call is served any more.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        _lines.CompleteAdding();
        try
        {
            await _writing.WaitAsync(TimeoutAtEnd, _time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            IsUnfinished(_lines.Count);
        }
    }

    public void Dispose() => _lines.CompleteAdding();

    /// <returns>False after the end of the log.</returns>
    private bool TryAdd(Line line)
    {
        try
        {
            _lines.Add(line);
            return true;
        }
        catch (InvalidOperationException) when (_lines.IsAddingCompleted)
        {
            return false;
        }
    }

    private void WriteAll()
    {
        using var file = _file;
        foreach (var line in _lines.GetConsumingEnumerable())
        {
            try
            {
                file.Write(line.Text.Span);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Lose(line, e.Message);
            }

            Interlocked.Add(ref _waitingBytes, -line.Text.Length);
            _isLate = false;
            line.Written.SetResult();
        }
    }

    private void Lose(Line line, string cause)
    {
        var lost = Interlocked.Increment(ref _lost);
        Interlocked.Add(ref _unreported, line.Lost + 1);
        if (_reports.Take() is not null)
        {
            IsIncomplete(lost, cause);
        }
    }

    [LoggerMessage(1, LogLevel.Error, "The audit log can't be written, and is missing {Lost} changes so far: {Cause}")]
    private partial void IsIncomplete(long lost, string cause);

    [LoggerMessage(2, LogLevel.Warning, "The audit log can't be rotated, and its file grows: {Cause}")]
    private partial void IsUnrotated(string cause);

    [LoggerMessage(3, LogLevel.Error, "The audit log lost the last {Lines} changes: they were not written in time")]
    private partial void IsUnfinished(int lines);

    [LoggerMessage(4, LogLevel.Warning, "The audit log is slow: calls complete before their records are written")]
    private partial void IsLate();

    /// <summary>A line that waits to be written.</summary>
    /// <param name="Text">The text, with its line break.</param>
    /// <param name="Lost">The number of lines that were lost before this one, and not reported yet.</param>
    private sealed record Line(ReadOnlyMemory<byte> Text, long Lost)
    {
        /// <summary>Completed when the line is written, or lost.</summary>
        public TaskCompletionSource Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
