using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Metrics of the process, with the names that all Prometheus clients use.</summary>
internal static class ProcessMetrics
{
    private const string Limits = "/proc/self/limits";
    private const string OpenFiles = "/proc/self/fd";

    /// <summary>Creates the instruments; those for open files only if the operating system provides them.</summary>
    public static void AddTo(Meter meter)
    {
        meter.CreateObservableGauge(
            "process_resident_memory_bytes", () => Environment.WorkingSet, null, "Resident memory of the process.");
        meter.CreateObservableGauge(
            "process_virtual_memory_bytes", VirtualMemory, null, "Virtual memory of the process.");
        meter.CreateObservableCounter(
            "process_cpu_seconds_total", () => Environment.CpuUsage.TotalTime.TotalSeconds, null,
            "CPU time of the process.");
        var start = StartTime();
        meter.CreateObservableGauge(
            "process_start_time_seconds", () => start, null, "Start time of the process, in seconds since 1970.");
        if (!Directory.Exists(OpenFiles))
        {
            return;
        }

        var limit = MaxFiles();
        foreach (var (used, most) in new[] { ("process_open_fds", "process_max_fds"), ("os_fd_used", "os_fd_limit") })
        {
            meter.CreateObservableGauge(
                used, () => (long)Directory.EnumerateFileSystemEntries(OpenFiles).Count(), null,
                "Open files and connections.");
            meter.CreateObservableGauge(most, () => limit, null, "The limit on open files and connections.");
        }
    }

    private static long VirtualMemory()
    {
        using var process = Process.GetCurrentProcess();
        return process.VirtualMemorySize64;
    }

    private static double StartTime()
    {
        using var process = Process.GetCurrentProcess();
        return new DateTimeOffset(process.StartTime).ToUnixTimeMilliseconds() / 1000.0;
    }

    /// <summary>The soft limit; the maximum number if it is <c>unlimited</c>.</summary>
    private static long MaxFiles()
    {
        var line = File.ReadLines(Limits).First(line => line.StartsWith("Max open files", StringComparison.Ordinal));
        var soft = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[3];
        return long.TryParse(soft, CultureInfo.InvariantCulture, out var limit) ? limit : long.MaxValue;
    }
}
