using System.Globalization;
using System.Reflection;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Tells the steps of an execution in the names and lines of the code under test.</summary>
/// <remarks>
/// The subject of a line is a request, a task with all the async methods that it awaits, or a thread. Steps in which
/// only .NET, logging or dependency injection runs are left out, and the tasks of a package are one subject until one
/// of them waits or is paused.
/// </remarks>
/// <param name="scheduler">The scheduler of the execution.</param>
/// <param name="tell">Called with the subject and the text of each line.</param>
internal sealed class Narrator(Scheduler scheduler, Action<string, string> tell) : IStepObserver
{
    /// <summary>The beginning of the lines that tell what still waits at the end.</summary>
    public const string Still = "still ";

    /// <summary>Later steps are not told: an execution that is so long repeats itself.</summary>
    private const int StepsMax = 3000;

    /// <summary>After this many steps in a row that were told before, further ones are only counted.</summary>
    private const int MaxRepeats = 3;

    private readonly Dictionary<object, Subject> _subjects = new(ReferenceEqualityComparer.Instance);
    private readonly List<Subject> _all = [new Subject("the test")];
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly HashSet<(Subject, string)> _told = [];
    private readonly StepUses _uses = new();
    private (Subject? Subject, object? Item, string Text, string Stop, string Pause) _step;
    private AsyncLocal<Subject>? _request;
    private int _repeats;
    private int _steps;
    private bool _hasBegun;
    private bool _hasJumped;

    /// <summary>Whether work has moved since the last line: the new thread also runs the steps that follow.</summary>
    private bool _hasMoved;

    /// <summary>What runs after the test has ended has no part in its result.</summary>
    private bool Tells => _steps is >= 0 and <= StepsMax && !scheduler.Choices.IsSuspended;

    /// <inheritdoc/>
    public void Began(Step step)
    {
        if (Tells && ControlledThreads.Test is { IsFaulted: true } && _told.All(one => one.Item1 == _all[0]))
        {
            TellUnstarted([step, .. scheduler.Candidates]);
        }

        _steps = ControlledThreads.Test is { IsCompleted: true } ? -1
            : scheduler.Choices.IsSuspended ? _steps
            : _steps + 1;
        var (subject, text) = Tells ? SubjectOf(step) : default;
        subject?.HasThread = false;
        _step = (subject, step.State, text, "", "");
    }

    /// <inheritdoc/>
    public void TestBegins()
    {
        if (!_hasBegun)
        {
            (_hasBegun, _step.Subject, _step.Text) = (true, _all[0], "starts");
        }
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Tasks of the same name are numbered as they were started, which shows if one overtakes another.
    /// </remarks>
    public void Queued(object item)
    {
        if (Tells && item is Task && WaitDescription.MachineOf(WorkCode.Of(item)?.Owner) is null)
        {
            Begin(item);
        }
    }

    /// <inheritdoc/>
    public void Using(object? owner, SharedUse use, string what)
    {
        if (Tells)
        {
            _uses.Add(owner, use, what);
        }
    }

    /// <inheritdoc/>
    public void Pausing(SharedUse use) => _uses.Pausing(use);

    /// <inheritdoc/>
    public void Delayed(string command)
    {
        if (Tells)
        {
            Name().Package = null;
            _step.Pause = $"the response to {command}{UserStack.Callers(named: 0, more: 0)}";
        }
    }

    /// <inheritdoc/>
    public void Moved() => _hasMoved = true;

    /// <inheritdoc/>
    /// <remarks>All that runs in the execution context of the request belongs to it.</remarks>
    public void Serving(object context)
    {
        if (Tells && context.Get("HttpContext")?.Get("Request") is { } request)
        {
            Enter(Add($"{request.Get("Method")} {request.Get("Path")?.Get("Value")}", package: null), "starts");
        }
    }

    /// <inheritdoc/>
    public void Acting(int thread, object action)
    {
        if (Tells)
        {
            var name = $"thread {thread}";
            Enter(_all.Find(subject => subject.Name == name) ?? Add(name, package: null), $"{action}");
        }
    }

    /// <inheritdoc/>
    public void ClockJumped(TimeSpan distance)
    {
        if (!_hasJumped && !scheduler.Choices.IsSuspended)
        {
            _hasJumped = true;
            tell("the simulation", $"advances the clock by {TraceLine.Seconds(distance)}, because the test stays busy");
        }
    }

    /// <inheritdoc/>
    public void Stopping(Wakeup wakeup)
    {
        if (!Tells || (UserStack.IsInTestFramework() && wakeup.What != ScenarioControl.NextItem))
        {
            return;
        }

        var subject = Name();
        _subjects[wakeup.ControlledThread] = subject;
        subject.HasThread = true;
        subject.Package = wakeup.IsYield ? subject.Package : null;
        if (wakeup.IsPause)
        {
            _step.Pause = UserStack.DescribePause(wakeup);
        }
        else
        {
            _step.Stop = $", then {UserStack.Waiting(wakeup.IsYield ? null : wakeup.What, maxFrames: 1)}"
                + UserStack.Callers(named: 1, more: 0);
        }
    }

    /// <inheritdoc/>
    public void Ended()
    {
        _all[0].Task = ControlledThreads.TestBody;
        var uses = _uses.Take();
        if (scheduler.Choices.IsSuspended)
        {
            return;
        }

        if ((uses.Length > 0 && Tells ? Name() : _step.Subject) is { } subject
            && (!subject.IsInfrastructure || uses.Length + _step.Pause.Length > 0))
        {
            subject.IsInfrastructure = false;
            _step.Text += uses + _step.Stop;
            if (_hasMoved)
            {
                _hasMoved = false;
                tell(subject.Package ?? subject.Name, TraceLine.Moved);
            }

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
    public static Task? ResultOf(object? item) =>
        item is Task { IsCompletedSuccessfully: true } task && WaitDescription.MachineOf(task) is null
            ? task.GetType().GetProperty(nameof(Task<>.Result))?.GetValue(task) as Task
            : null;

    /// <summary>The name of a task's method; for a lambda, its source line.</summary>
    public static string NameOf(MethodInfo method) =>
        $"{method.DeclaringType?.Name}{method.Name}".Contains(">b__", StringComparison.Ordinal)
        || CodeNames.IsFSharpClosure(method.DeclaringType)
            ? SourceLines.Of(method) is { } line ? $"lambda at {line}" : $"lambda in {CodeNames.Of(method)}"
            : CodeNames.Of(method);

    /// <summary>Attributes the current step to a subject, and all later steps in the same execution context.</summary>
    private void Enter(Subject subject, string text)
    {
        _request ??= new AsyncLocal<Subject>(change =>
        {
            if (change.CurrentValue is { } current && Tells && _step.Subject?.IsRequest != true)
            {
                (_step.Subject, _step.Text) = (current, "continues");
            }
        });
        (subject.IsRequest, _step.Subject, _step.Text) = (true, subject, text);
        _request.Value = subject;
    }

    /// <summary>The subject of the current step, which gets one if it has none.</summary>
    private Subject Name()
    {
        if (_step.Subject is null)
        {
            _step.Text = "runs";
        }

        return _step.Subject ??= Add(_hasBegun ? "a thread pool thread" : "the setup", package: null);
    }

    /// <summary>A test that has failed before anything else has run has probably forgotten to wait.</summary>
    private void TellUnstarted(Step[] ready)
    {
        foreach (var step in ready)
        {
            if (SubjectOf(step).Subject is { IsInfrastructure: false } subject && subject != _all[0])
            {
                tell(subject.Name, "is ready, but has not run when the test fails");
            }
        }
    }

    private (Subject? Subject, string Text) SubjectOf(Step step) =>
        step.State is Wakeup wakeup ? Resume(wakeup) : step.State is { } item and not SimTimer ? Begin(item) : default;

    private void TellRepeats(int later)
    {
        if (Math.Max(0, _repeats - MaxRepeats) + later is var count and > 0)
        {
            var steps = count == 1 ? "step" : "steps";
            tell("", string.Create(CultureInfo.InvariantCulture, $"… {count:n0} more similar {steps}"));
        }

        _repeats = 0;
    }

    private (Subject?, string) Resume(Wakeup wakeup) =>
        _subjects.Remove(wakeup.ControlledThread, out var subject)
            ? (subject, wakeup.IsTimedOut ? "continues after a timeout" : "continues")
            : wakeup.ControlledThread.Items > 0 ? default
            : (Add($"thread {wakeup.ControlledThread.Name}", package: null, wakeup.ControlledThread.Owner), "starts");

    private (Subject?, string) Begin(object item)
    {
        if (WorkCode.Of(item) is not var (method, owner))
        {
            return default;
        }

        var machine = WaitDescription.MachineOf(owner);
        if (!_subjects.TryGetValue(owner, out var subject))
        {
            var assembly = method.Module.Assembly;
            var isOwn = TestLoadContext.IsOwn(assembly) || CodeNames.IsOfFramework(method);
            var name = assembly.GetName().Name;
            subject = _subjects[owner] = Add(NameOf(method), isOwn ? null : name, name);
            subject.Task = machine is null ? null : owner as Task;
        }

        return (subject, machine is not null ? $"resumes in {SourceLines.OfStateMachine(machine)}"
            : subject.Package is null ? "starts"
            : $"runs {CodeNames.Of(method)}");
    }

    private Subject Add(string name, string? package, string? assembly = null)
    {
        var count = _counts[name] = _counts.GetValueOrDefault(name) + 1;
        _all.Add(new Subject(count == 1 ? name : $"{name} ({count})")
        {
            Package = package,
            IsInfrastructure = TestLoadContext.IsInfrastructure(assembly ?? ""),
        });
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

        /// <summary>Whether it is logging or dependency injection, and has not been paused.</summary>
        public bool IsInfrastructure { get; set; }

        /// <summary>Whether it is a request that a server serves, or a thread of a scenario.</summary>
        public bool IsRequest { get; set; }

        /// <summary>Its outermost async method; null for none.</summary>
        public Task? Task { get; set; }
    }
}
