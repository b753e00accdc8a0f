using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>How long a shard may run, and how often its results are saved.</summary>
/// <param name="Time">The time limit; null for none.</param>
/// <param name="Checkpoint">The interval between saves.</param>
internal readonly record struct SweepLimits(TimeSpan? Time, TimeSpan Checkpoint);

/// <summary>Runs a shard in this process, and saves it periodically and after a signal.</summary>
internal static class SweepProcess
{
    /// <summary>
    /// A shard's file grows with the number of behaviors found. Writing may take up to this fraction (1/n) of the
    /// time.
    /// </summary>
    private const int WritingShare = 20;

    /// <summary>Far more than one execution takes. If it hangs, the last saved file remains.</summary>
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(10);

    /// <summary>Runs the remaining executions of a shard.</summary>
    /// <returns>
    /// Whether a signal stopped it before it was finished, and the file of the failure that it was shrinking, if any.
    /// </returns>
    public static (bool IsStopped, string? Unshrunk) Run(ShardResult part, SweepFolder folder, SweepLimits limits)
    {
        Termination.Defer(StopTime);
        var stop = Termination.Stop;
        var time = TimeProvider.System;
        var start = time.GetTimestamp();
        var before = part.Answer.Elapsed;
        var (cpuBefore, cpuStart) = (part.Answer.Cpu, Environment.CpuUsage.TotalTime);
        var written = start;
        var pause = limits.Checkpoint;
        string? unshrunk = null;

        // Write immediately, to claim the directory for this sweep and to show that the shard has started.
        Write();
        Progress.Show(part.Executions, onProgress =>
        {
            var failures = new SuiteFailures(ThisProgram.Anywhere, Save, Console.Error.Write);
            ShardSweep.Run(part, failures, () => GoOn(onProgress), stop);
            return part;
        });
        Write();
        return (stop.IsCancellationRequested && !part.IsDone, unshrunk);

        bool GoOn(Action<long, long> onProgress)
        {
            unshrunk = null;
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

        string Save(string name, string schedule)
        {
            folder.Save(name, schedule);
            return unshrunk = Path.GetFullPath(folder.PathOf(name));
        }
    }
}
