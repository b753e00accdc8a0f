using System.Runtime.InteropServices;
using Vigil.Sim.Harness.Search.Sweeps;

namespace Vigil.Sim.Cli.Sweeps;

/// <summary>How long a shard may run, and how often its results are saved.</summary>
/// <param name="Time">The time limit; null for none.</param>
/// <param name="Checkpoint">The interval between saves.</param>
internal readonly record struct SweepLimits(TimeSpan? Time, TimeSpan Checkpoint);

/// <summary>Runs a shard in this process, saves it periodically, and handles signals.</summary>
internal static class SweepProcess
{
    /// <summary>
    /// A shard's file grows with the number of behaviors found. Writing may take up to this fraction (1/n) of the
    /// time.
    /// </summary>
    private const int WritingShare = 20;

    /// <summary>Runs the remaining executions of a shard.</summary>
    /// <returns>True when a signal stopped it before it was finished.</returns>
    public static bool Run(ShardResult part, SweepFolder folder, SweepLimits limits)
    {
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        var time = TimeProvider.System;
        var start = time.GetTimestamp();
        var before = part.Answer.Elapsed;
        var (cpuBefore, cpuStart) = (part.Answer.Cpu, Environment.CpuUsage.TotalTime);
        var written = start;
        var pause = limits.Checkpoint;

        // Write immediately, to claim the directory for this sweep and to show that the shard has started.
        Write();
        Progress.Show(part.Executions, onProgress =>
        {
            ShardSweep.Run(part, folder.Save, () => GoOn(onProgress), stop.Token);
            return part;
        });
        Write();
        return stop.IsCancellationRequested && !part.IsDone;

        bool GoOn(Action<long, long> onProgress)
        {
            onProgress(part.Answer.Counts.Executions, part.Answer.BrokenCount);
            if (time.GetElapsedTime(written) >= pause)
            {
                Write();
            }

            return limits.Time is not { } limit || time.GetElapsedTime(start) < limit;
        }

        void Write()
        {
            var began = time.GetTimestamp();
            part.Answer.Elapsed = before + time.GetElapsedTime(start);
            part.Answer.Cpu = cpuBefore + Environment.CpuUsage.TotalTime - cpuStart;
            folder.Save(part);
            written = time.GetTimestamp();
            var cost = time.GetElapsedTime(began, written) * WritingShare;
            pause = cost > limits.Checkpoint ? cost : limits.Checkpoint;
        }

        void Stop(PosixSignalContext signal)
        {
            // A second signal ends the process immediately, leaving the last saved file.
            signal.Cancel = !stop.IsCancellationRequested;
            stop.Cancel();
        }
    }
}
