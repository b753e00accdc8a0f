using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Vigil.Sim.Cli;

/// <summary>Ends this process at SIGINT or SIGTERM, with <see cref="ExitCodes.Stopped"/>. Thread-safe.</summary>
/// <remarks>
/// The process ends at once, whatever its other threads do: only a file that is being written is finished, and child
/// processes are killed. A command that has something to save or to clean up calls <see cref="Defer"/>.
/// </remarks>
internal static class Termination
{
    /// <summary>The longest wait for a disk, a child process or a reader of the output that does not respond.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private static readonly object Gate = new();
    private static readonly CancellationTokenSource Stopping = new();
    private static readonly CancellationTokenSource Ending = new();

    private static TimeSpan s_grace;
    private static int s_signals;

    /// <summary>Canceled by a signal, after <see cref="Defer"/>.</summary>
    public static CancellationToken Stop => Stopping.Token;

    /// <summary>What is printed after "Stopped.": where the results so far are. Empty for nothing.</summary>
    public static string Kept { get; set; } = "";

    /// <summary>Runs work, and handles the signals meanwhile.</summary>
    public static T Handle<T>(Func<T> work)
    {
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        return work();
    }

    /// <summary>From now on, a signal cancels <see cref="Stop"/>, and the command ends by itself.</summary>
    /// <param name="grace">The time after which the process is ended anyway.</param>
    public static void Defer(TimeSpan grace) => s_grace = grace;

    /// <summary>Runs short work that no signal may interrupt, such as writing a file and naming it.</summary>
    public static void Shield(Action work)
    {
        lock (Gate)
        {
            work();
        }
    }

    /// <summary>Writes a file that no signal leaves half written.</summary>
    /// <exception cref="IOException">It can't be written.</exception>
    public static void WriteFile(string path, string text) => Shield(() => File.WriteAllText(path, text));

    /// <summary>Starts a process that is killed with this one, until the result is disposed.</summary>
    /// <remarks>If it was killed, disposing does not return, so that nobody takes its end for a failure.</remarks>
    public static IDisposable Start(Process process)
    {
        lock (Gate)
        {
            process.Start();
            return new Child(Ending.Token.Register(() =>
            {
                process.Kill(entireProcessTree: true);
                process.WaitForExit(MaxWait);
            }));
        }
    }

    private static void OnSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        if (Interlocked.Increment(ref s_signals) == 1)
        {
            _ = EndAsync();
        }
    }

    private static async Task EndAsync()
    {
        try
        {
            if (s_grace > TimeSpan.Zero)
            {
                _ = Stopping.CancelAsync();
                await Task.Delay(s_grace);
            }

            // The lock is kept, so that no further file or process is begun.
            _ = Monitor.TryEnter(Gate, MaxWait);
            Ending.Cancel();

            // A progress bar hides the cursor.
            var cursor = Console.IsOutputRedirected || Console.IsErrorRedirected ? "" : "\e[?25h\n";
            var printing = new Thread(() => Console.Error.WriteLine($"{cursor}Stopped. {Kept}".TrimEnd()));
            printing.Start();
            printing.Join(MaxWait);
        }
        finally
        {
            Environment.Exit(ExitCodes.Stopped);
        }
    }

    private sealed class Child(CancellationTokenRegistration killing) : IDisposable
    {
        public void Dispose() => Shield(killing.Dispose);
    }
}
