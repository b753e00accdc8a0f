namespace Vigil.Sim.Audit;

/// <summary>A member's log file, with notifications for lines that are waited for. Thread-safe.</summary>
/// <param name="path">The path of the file; new lines are appended.</param>
internal sealed class MemberLog(string path) : IDisposable
{
    private const int LinesShown = 6;

    /// <summary>Enough for the stack trace of a crash.</summary>
    private const int LinesKept = 60;

    private readonly object _gate = new();
    private readonly StreamWriter _file = new(path, append: true) { AutoFlush = true };
    private readonly Queue<string> _last = [];
    private readonly List<(string Text, TaskCompletionSource Printed)> _waiting = [];
    private bool _isClosed;

    /// <summary>The path of the file.</summary>
    public string Path => path;

    /// <summary>The last lines, starting with the reason of a crash if there is one.</summary>
    public string LastLines
    {
        get
        {
            lock (_gate)
            {
                string[] lines = [.. _last];
                var panic = Array.FindIndex(lines, static line => line.StartsWith("panic:", StringComparison.Ordinal));
                return string.Join('\n', panic < 0 ? lines.TakeLast(LinesShown) : lines.Skip(panic).Take(LinesShown));
            }
        }
    }

    /// <summary>Completes when a line that contains a text is logged, from now on.</summary>
    public Task PrintedAsync(string text)
    {
        lock (_gate)
        {
            var printed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Add((text, printed));
            return printed.Task;
        }
    }

    /// <summary>Adds a line.</summary>
    public void Write(string line)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            foreach (var (_, printed) in _waiting.Where(one => line.Contains(one.Text, StringComparison.Ordinal)))
            {
                printed.TrySetResult();
            }

            _waiting.RemoveAll(one => one.Printed.Task.IsCompleted);
            _file.WriteLine(line);
            _last.Enqueue(line);
            if (_last.Count > LinesKept)
            {
                _last.Dequeue();
            }
        }
    }

    /// <summary>Closes the file.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _file.Dispose();
        }
    }
}
