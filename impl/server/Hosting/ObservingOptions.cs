namespace Vigil.Server.Hosting;

/// <summary>Specifies the options for metrics, the audit log and warnings about slow operations.</summary>
public sealed record ObservingOptions
{
    /// <summary>
    /// Gets or sets a value that indicates whether the server measures call durations for each method, in the metric
    /// <c>grpc_server_handling_seconds</c>.
    /// </summary>
    public bool HasCallDurations { get; set; }

    /// <summary>
    /// Gets or sets the path of the audit log. Use <c>stdout</c> for the standard output, or <see langword="null"/> for
    /// no audit log.
    /// </summary>
    /// <remarks>
    /// The audit log has one line for each change to keys, users or members. The line names the user who requested the
    /// change, but does not contain the written values.
    /// </remarks>
    public string? AuditLog { get; set; }

    /// <summary>
    /// Gets or sets the size in bytes at which the audit log is rotated. The default is 100 MiB, and the minimum is 1.
    /// </summary>
    public long AuditLogBytesMax { get; set; } = 100 << 20;

    /// <summary>
    /// Gets or sets the number of rotated audit log files to keep. The default is 10, and the minimum is 0.
    /// </summary>
    /// <remarks>The file with the suffix <c>.1</c> is the newest.</remarks>
    public int AuditLogFilesMax { get; set; } = 10;

    /// <summary>
    /// Gets or sets how long a call can take before the server logs a warning. The default is 300 milliseconds.
    /// </summary>
    /// <remarks>The limit does not apply to streams. The value must not be negative.</remarks>
    public TimeSpan SlowCall { get; set; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Gets or sets how long applying a Raft log entry can take before the server counts it as slow and logs a warning.
    /// The default is 100 milliseconds.
    /// </summary>
    /// <remarks>The value must not be negative.</remarks>
    public TimeSpan SlowApply { get; set; } = TimeSpan.FromMilliseconds(100);
}
