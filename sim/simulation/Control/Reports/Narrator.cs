using System.Globalization;
using System.Reflection;
using Vigil.Sim.Control.Tests;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Control.Reports;

/// <summary>Tells the steps of an execution in the names and lines of the code under test.</summary>
/// <remarks>
/// The subject of a line is a task with all the async methods that it awaits, or a thread. Steps in which only .NET
/// runs are left out, and the tasks of a package are one subject until one of them waits or is paused.
/// </remarks>
/// <param name="tell">Called with the subject and the text of each line.</param>
internal sealed class Narrator(Action<string, string> tell) : IStepObserver
{
    /// <summary>The beginning of the lines that tell what still waits at the end.</summary>
    public const string Still = "still ";

    /// <summary>Later steps are not told: an execution that is so long repeats itself.</summary>
    private const int StepsMax = 3000;

    /// <summary>After this many steps in a row that were told before, further ones are only counted.</summary>
    private const int MaxRepeats = 10;

    private readonly Dictionary<object, Subject> _subjects = new(ReferenceEqualityComparer.Instance);
    private readonly List<Subject> _all = [];
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly HashSet<(Subject, string)> _told = [];
    private (Subject? Subject, object? Item, string Text, string Pause) _step;
    private int _repeats;
    private int _steps;

    /// <summary>What runs after the test has ended has no part in its result.</summary>
    private bool Tells => _steps is >= 0 and <= StepsMax;

    /// <inheritdoc/>
    public void Began(Step step)
    {
        _steps = ControlledThreads.Test is { IsCompleted: true } ? -1 : _steps + 1;
        var (subject, text) = !Tells ? default
            : step.State is Wakeup wakeup ? Resume(wakeup)
            : step.State is { } item and not SimTimer ? Begin(item)
            : default;
        subject?.HasThread = false;
        _step = (subject, step.State, text, "");
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Tasks of the same name are numbered as they were started, which shows if one overtakes another.
    /// </remarks>
    public void Queued(object item)
    {
        if (Tells && _all.Count > 0 && item is Task && WaitDescription.MachineOf(item) is null)
        {
            Begin(item);
        }
    }

    /// <inheritdoc/>
    public void Stopping(Wakeup wakeup)
    {
        if (!Tells)
        {
            return;
        }

        if (_step.Subject is not { } subject)
        {
            (_step.Subject, _step.Text) = (subject = Add("a thread of the pool", package: null), "runs");
        }

        _subjects[wakeup.ControlledThread] = subject;
        subject.HasThread = true;
        subject.Package = wakeup.IsYield ? subject.Package : null;
        if (wakeup.IsPause)
        {
            _step.Pause = (wakeup.What.Length == 0 ? $"a lock is entered{UserStack.Here(maxFrames: 1)}" : wakeup.What)
                + UserStack.OwnCaller();
        }
        else
        {
            _step.Text += $", then {UserStack.Waiting(wakeup.IsYield ? null : wakeup.What, maxFrames: 1)}"
                + UserStack.OwnCaller();
        }
    }

    /// <inheritdoc/>
    public void Ended()
    {
        if (_step.Subject is { } subject)
        {
            subject.Task ??= ResultOf(_step.Item);
            if (_told.Add((subject, _step.Text)) || _step.Pause.Length > 0)
            {
                TellRepeats(0);
            }

            if (++_repeats <= MaxRepeats)
            {
                tell(subject.Package ?? subject.Name, _step.Text);
            }

            if (_step.Pause.Length > 0)
            {
                tell(subject.Name, $"{TraceLine.Paused}before {_step.Pause}");
            }

            NameAwaited();
        }
    }

    /// <inheritdoc/>
    public void Over(bool isComplete)
    {
        TellRepeats(Math.Max(0, _steps - StepsMax));

        // The message of the failure has the waits of the test itself, and of threads.
        foreach (var subject in _all.Skip(1).Where(one => !isComplete && one is { Package: null, HasThread: false }))
        {
            if (subject.Task is { IsCompleted: false } task && WaitDescription.MachineOf(task) is not null)
            {
                tell(subject.Name, Still + WaitDescription.Describe(task, SourceLines.OfStateMachine));
            }
        }
    }

    /// <summary>The task of the async method that a work item has started; null for none.</summary>
    private static Task? ResultOf(object? item) =>
        item is Task { IsCompletedSuccessfully: true } task && WaitDescription.MachineOf(task) is null
            ? task.GetType().GetProperty(nameof(Task<>.Result))?.GetValue(task) as Task
            : null;

    private static string NameOf(MethodInfo method) =>
        $"{method.DeclaringType?.Name}{method.Name}".Contains(">b__", StringComparison.Ordinal)
            ? SourceLines.Of(method) is { } line ? $"lambda at {line}" : $"lambda in {CodeNames.Of(method)}"
            : CodeNames.Of(method);

    private void TellRepeats(int later)
    {
        if (Math.Max(0, _repeats - MaxRepeats) + later is var count and > 0)
        {
            tell("", string.Create(CultureInfo.InvariantCulture, $"… {count:n0} more steps like these"));
        }

        _repeats = 0;
    }

    private (Subject?, string) Resume(Wakeup wakeup) =>
        _subjects.TryGetValue(wakeup.ControlledThread, out var subject)
            ? (subject, wakeup.IsTimedOut ? "goes on when the time is up" : "goes on")
            : (Add($"thread {wakeup.ControlledThread.Name}", package: null), "begins");

    private (Subject?, string) Begin(object item)
    {
        if (item is Task task && WorkNames.ActionOf(task)?.Method.Module == typeof(Narrator).Module && _all.Count == 0)
        {
            return (Add("the test", package: null), "begins");
        }

        if (WorkCode.Of(item) is not var (method, owner))
        {
            return default;
        }

        var machine = WaitDescription.MachineOf(owner);
        if (!_subjects.TryGetValue(owner, out var subject))
        {
            var assembly = method.Module.Assembly;
            var isOwn = TestLoadContext.IsOwn(assembly) || CodeNames.IsOfFramework(method);
            subject = _subjects[owner] = Add(NameOf(method), isOwn ? null : assembly.GetName().Name);
            subject.Task = machine is null ? null : owner as Task;
        }

        return (subject, machine is not null ? $"resumes in {SourceLines.OfStateMachine(machine)}"
            : subject.Package is null ? "begins"
            : $"runs {CodeNames.Of(method)}");
    }

    private Subject Add(string name, string? package)
    {
        var count = _counts[name] = _counts.GetValueOrDefault(name) + 1;
        _all.Add(new Subject(count == 1 ? name : $"{name} ({count})") { Package = package });
        return _all[^1];
    }

    /// <summary>The async methods that a subject awaits belong to it, unless they have run by themselves.</summary>
    private void NameAwaited()
    {
        foreach (var subject in _all.Where(one => one.Package is null || one == _step.Subject))
        {
            foreach (var awaited in subject.Task is { IsCompleted: false } task ? WaitDescription.ChainOf(task) : [])
            {
                if (WaitDescription.MachineOf(awaited) is not null)
                {
                    _subjects.TryAdd(awaited, subject);
                }
            }
        }
    }

    private sealed class Subject(string name)
    {
        public string Name => name;

        /// <summary>The package under whose name it appears; null when it appears under its own.</summary>
        public string? Package { get; set; }

        /// <summary>Whether it has stopped in the middle of its code, and so keeps a thread.</summary>
        public bool HasThread { get; set; }

        /// <summary>Its outermost async method; null for none.</summary>
        public Task? Task { get; set; }
    }
}
