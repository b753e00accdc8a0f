using System.Globalization;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Injects faults around an unmodified test, when and how the search chooses. Value 0 is always the mildest.
/// </summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal sealed class FaultInjector
{
    private static readonly TimeSpan[] Durations =
    [
        TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1),
        TimeSpan.FromMinutes(10),
    ];

    /// <summary>
    /// The number of these durations that a pause can have: HTTP clients time out by default after longer ones.
    /// </summary>
    private const int Pauses = 4;

    /// <summary>The site of the choice before which step the machine is busy.</summary>
    public const string StallSite = "fault.stall";

    /// <summary>How long a busy machine runs no code, in milliseconds.</summary>
    public static IReadOnlyList<int> Stalls { get; } = [5, 20, 50];

    private readonly Scheduler _scheduler;
    private readonly Action<string, string>? _onFault;
    private readonly List<(string Whose, string What)> _untold = [];
    private readonly Moment _pause;
    private readonly Moment _jump;
    private readonly Moment _request;
    private readonly Moment _send;
    private readonly Moment _cancel;
    private readonly Moment _dispose;
    private readonly List<CancellationTokenSource> _sources = [];
    private readonly List<object> _disposables = [];
    private readonly Faults _kinds;
    private readonly int _stalledStep;
    private Faults _done;

    /// <summary>Chooses when each kind of fault occurs.</summary>
    /// <param name="scheduler">The scheduler of the execution.</param>
    /// <param name="plan">The faults to inject.</param>
    /// <param name="onFault">
    /// Called with the affected component and a description of each fault; null for no callback.
    /// </param>
    public FaultInjector(Scheduler scheduler, ExecutionPlan plan, Action<string, string>? onFault)
    {
        _scheduler = scheduler;
        _onFault = onFault;
        _pause = MomentOf(Faults.Pause, scales: 12);
        _jump = MomentOf(Faults.Clock, scales: 8);
        _request = MomentOf(Faults.Http, scales: 5);
        _send = MomentOf(Faults.Socket, scales: 6);
        _cancel = MomentOf(Faults.Cancel, scales: 7);
        _dispose = MomentOf(Faults.Dispose, scales: 7);
        _kinds = plan.Faults;
        _stalledStep = scheduler.Choices.Next(ChoiceKind.Fault, StallSite, plan.StallSteps + 1);

        Moment MomentOf(Faults kind, int scales) =>
            plan.Faults.HasFlag(kind) ? Moment.Draw(scheduler.Choices, SiteOf(kind), scales) : Moment.Never;
    }

    /// <summary>The kinds of faults that an execution was searched with, according to its choices.</summary>
    public static Faults In(IReadOnlyList<Choice> choices) => Enum.GetValues<Faults>()
        .Where(kind => choices.Any(choice => choice.Site == SiteOf(kind)))
        .Aggregate(Faults.None, static (all, kind) => all | kind);

    /// <summary>Whether a test may end with an exception of a type, since a fault has asked for that.</summary>
    public bool Excuses(string type) =>
        type is nameof(OperationCanceledException) or nameof(TaskCanceledException) ? _done != Faults.None
        : type == nameof(ObjectDisposedException) && _done.HasFlag(Faults.Dispose);

    /// <summary>Called when the code of the test has created an object that it keeps.</summary>
    public void Created(object? made)
    {
        if (made is CancellationTokenSource source)
        {
            _sources.AddRange(_kinds.HasFlag(Faults.Cancel) ? [source] : []);
        }
        else if (made is (IDisposable or IAsyncDisposable) and not Task && _kinds.HasFlag(Faults.Dispose))
        {
            _disposables.Add(made);
        }
    }

    /// <summary>Called at the end of each step.</summary>
    /// <param name="pool">Runs what a fault does to the objects of the test.</param>
    public void AfterStep(PoolWork pool)
    {
        if (_sources.Count > 0 && _cancel.IsNow())
        {
            var source = _sources[_scheduler.Choices.Next(ChoiceKind.Fault, "fault.cancel.one", _sources.Count)];
            var what = $"cancels the test's token {_sources.IndexOf(source) + 1}";
            pool.Enqueue(WorkOf(Faults.Cancel, what, () => Cancel(source)));
        }

        if (_disposables.Count > 0 && _dispose.IsNow())
        {
            var one = _disposables[_scheduler.Choices.Next(ChoiceKind.Fault, "fault.dispose.one", _disposables.Count)];
            var what = $"disposes the test's {one.GetType().Name.Split('`')[0]}";
            pool.Enqueue(WorkOf(Faults.Dispose, what, () => Dispose(one)));
        }
    }

    /// <summary>Called between two steps.</summary>
    public void BeforeStep(Clocks clocks)
    {
        // Faults that occurred during a step come after it in the story.
        foreach (var (whose, what) in _untold)
        {
            _onFault?.Invoke(whose, what);
        }

        _untold.Clear();
        if (_pause.IsNow())
        {
            var time = Durations[_scheduler.Choices.Next(ChoiceKind.Fault, "fault.pause.time", Pauses)];
            _onFault?.Invoke("the process", $"is paused for {Seconds(time)}");
            _scheduler.StandStill(time);
        }

        if (_stalledStep > 0 && _stalledStep == _scheduler.Steps)
        {
            var time = Stalls[_scheduler.Choices.Next(ChoiceKind.Fault, $"{StallSite}.time", Stalls.Count)];
            if (clocks.AllowsStalls)
            {
                _onFault?.Invoke("the machine", $"is busy for {time} ms, during which sleeps and timeouts expire");
                _scheduler.StandStill(TimeSpan.FromMilliseconds(time));
            }
        }
    }

    /// <summary>Called before code reads the wall clock.</summary>
    public void BeforeClockRead(SimClock clock)
    {
        if (_jump.IsNow())
        {
            var isBack = _scheduler.Choices.Next(ChoiceKind.Fault, "fault.clock.back", 2) == 1;
            var by = Draw("fault.clock.by") * (isBack ? -1 : 1);
            Tell("the process", $"wall clock jumps by {Seconds(by)}");
            clock.Jump(by);
        }
    }

    /// <summary>Called before code sends an HTTP request.</summary>
    /// <param name="request">A description of the request.</param>
    /// <returns>The request's fault; null for none.</returns>
    public HttpFault? BeforeRequest(string request)
    {
        if (!_request.IsNow())
        {
            return null;
        }

        switch (_scheduler.Choices.Next(ChoiceKind.Fault, "fault.http.kind", 3))
        {
            case 0:
                var late = Draw("fault.http.late");
                Tell("HttpClient", $"the response to {request} is delayed by {Seconds(late)}");
                return new HttpFault(IsSent: true, late);
            case 1:
                Tell("HttpClient", $"{request} is lost");
                return new HttpFault(IsSent: false, Late: null);
            default:
                Tell("HttpClient", $"the response to {request} is lost");
                return new HttpFault(IsSent: true, Late: null);
        }
    }

    /// <summary>Called before a socket sends bytes.</summary>
    /// <param name="connection">A description of the connection.</param>
    /// <param name="length">The number of bytes; at least 1.</param>
    /// <returns>The fault; null for none.</returns>
    public SocketFault? BeforeSend(string connection, int length)
    {
        if (!_send.IsNow())
        {
            return null;
        }

        switch (_scheduler.Choices.Next(ChoiceKind.Fault, "fault.socket.kind", 3))
        {
            case 0:
                var first =
                    length < 2 ? 0 : 1 + _scheduler.Choices.Next(ChoiceKind.Fault, "fault.socket.cut", length - 1);
                Tell("the network", $"delivers {first} of {length} bytes {connection} before the rest");
                return new SocketFault(first, TimeSpan.FromMilliseconds(1));
            case 1:
                var late = Draw("fault.socket.late");
                Tell("the network", $"delays {length} bytes {connection} by {Seconds(late)}");
                return new SocketFault(0, late);
            default:
                Tell("the network", $"resets the connection {connection}");
                return new SocketFault(0, Late: null);
        }
    }

    private FaultWork WorkOf(Faults kind, string what, Action action) => new(() =>
    {
        _done |= kind;
        ControlledThread.RunInside(() => _onFault?.Invoke("another thread", what));
        action();
    });

    private static void Cancel(CancellationTokenSource source)
    {
        try
        {
            source.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The test is done with it. What callbacks throw arrives in an AggregateException.
        }
    }

    private static void Dispose(object one)
    {
        if (one is IDisposable disposable)
        {
            disposable.Dispose();
        }
        else
        {
            ((IAsyncDisposable)one).DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    private static string SiteOf(Faults kind) => $"fault.{kind}".ToLowerInvariant();

    private static string Seconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###} s");

    private TimeSpan Draw(string site) =>
        Durations[_scheduler.Choices.Next(ChoiceKind.Fault, site, Durations.Length)];

    private void Tell(string whose, string what) => _untold.Add((whose, what));

    private sealed class FaultWork(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
