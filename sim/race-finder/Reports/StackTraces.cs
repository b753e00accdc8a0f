using System.Text.RegularExpressions;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Writes the stack trace of a test's exception without the frames of the simulator and of assertions.
/// </summary>
internal static partial class StackTraces
{
    private const int MaxInner = 5;
    private const int MaxFrames = 40;

    private static readonly string[] Outside =
    [
        "at Vigil.Sim.RaceFinder.",
        "at Vigil.Sim.Control.", "at Vigil.Sim.Engine.", "at Vigil.Sim.Testing.", "at Xunit.", "at NUnit.", "at TUnit.",
        "at Microsoft.VisualStudio.Test", "at InvokeStub_", "--- End of", "at System.Threading.ExecutionContext.",
        "at System.Threading.Tasks.Task`1.InnerInvoke", "at System.Threading.Tasks.Task.Execute",
        "at System.Runtime.CompilerServices.", "at System.Diagnostics.", "at Vigil.Sim.Concurrency.",
        "at Vigil.Sim.Etcd.EtcdTest.", "at Vigil.Sim.Etcd.EtcdPropertyDiscoverer.",
    ];

    /// <summary>The frames of an exception, then its inner exceptions with theirs; empty for null.</summary>
    public static string Of(Exception? failure)
    {
        List<string> lines = [];
        for (var depth = 0; failure is not null && depth <= MaxInner; failure = failure.InnerException, depth++)
        {
            lines.AddRange(depth == 0 ? [] : [$"caused by {FailureReport.MessageOf(failure)}"]);
            var frames = (failure.StackTrace ?? "").Split('\n', StringSplitOptions.TrimEntries)
                .Where(static frame => !Array.Exists(Outside, one => frame.StartsWith(one, StringComparison.Ordinal)))
                .Select(static frame => Generated().Replace(frame, "${method} (lambda)"))
                .ToList();

            // A method that has rethrown from a using block appears twice.
            frames = [.. frames.Where((frame, i) => i == 0 || frame != frames[i - 1])];

            // Below the test there is only what has started it.
            var count = 1 + frames.FindLastIndex(
                static frame => frame.Length > 0 && !frame.StartsWith("at System.", StringComparison.Ordinal));
            lines.AddRange(frames
                .Take(Math.Min(MaxFrames, count > 0 || failure is TestFailedException ? count : frames.Count))
                .Where(static frame => frame.Length > 0).Select(static frame => $"   {frame}"));
        }

        return string.Join('\n', lines);
    }

    /// <summary>The name that the compiler gives a lambda, with that of its class if it has one.</summary>
    [GeneratedRegex(@"(<>c[\w`]*\.)?<+(?<method>[\w.-]+)>b__\w+(>d\.MoveNext)?\([^)]*\)")]
    private static partial Regex Generated();
}
