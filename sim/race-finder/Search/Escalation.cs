using System.Globalization;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Plans the executions of a search that needs no options. The first ones only vary the order of threads that wait.
/// Later ones take turns: threads are paused at locks, or at a few of the places where earlier executions saw them
/// share something, or at other accesses to discover more sharing, or the machine is busy for a moment.
/// </summary>
/// <remarks>The plans follow from the seeds and from the earlier executions, never from real time.</remarks>
/// <param name="basis">What all plans have in common.</param>
internal sealed class Escalation(ExecutionPlan basis)
{
    /// <summary>The number of executions by default, unless more show promise.</summary>
    public const int ExecutionsDefault = 1000;

    /// <summary>The maximum number of executions by default.</summary>
    private const int MaxExecutions = 10_000;

    private const int ExecutionsPerSite = 200;
    private const int MaxCandidates = 64;
    private const int OnlyWaits = 8;

    /// <summary>Packages are left alone for this many executions, if the test's own code shares anything.</summary>
    private const int OnlyOwnCode = 40;

    /// <summary>With fewer executions, a place that was tried has hardly had a chance to show its race.</summary>
    private const int MinComplete = 100;

    /// <summary>With more shared places than this, as in a web application, own ones get half of the turns.</summary>
    private const int ManySites = 200;

    /// <summary>A test that had a single order in this many executions is taken to be sequential.</summary>
    private const int UntilSequential = 24;

    /// <summary>The number of steps of a test that never waits, and starts nothing.</summary>
    private const int StepsOfStart = 3;

    /// <summary>A test that shares nothing ends after this many executions per step without a new order.</summary>
    private const int RepeatsPerStep = 20;

    private static readonly Stage[] Turns =
    [
        Stage.Sites, Stage.Locks, Stage.Sites, Stage.Stall, Stage.Sites, Stage.Waits, Stage.Sites, Stage.Discovery,
    ];

    private readonly SharedSites _sites = new();
    private readonly SuspectedRaces _suspects = new();
    private readonly HashSet<Stage> _reached = [];
    private readonly HashSet<ulong> _orders = [];
    private int _lastNewOrder;
    private int _executions;
    private int _steps = 1;
    private bool _isConcurrent;
    private bool _isRandom;

    private enum Stage
    {
        Waits,
        Locks,
        Stall,
        Discovery,
        Sites,
    }

    /// <summary>Whether the seed alone has determined the latest execution.</summary>
    public bool FollowsFromSeed => _executions < OnlyWaits;

    /// <summary>Whether further executions would be like the earlier ones.</summary>
    public bool IsSequential =>
        _executions >= (_steps > StepsOfStart ? UntilSequential : 2) && !_isConcurrent && !_isRandom
        && _sites.All.Count == 0;

    /// <summary>The number of executions that is worth running: more for each shared place, and for races.</summary>
    public int Worthwhile
    {
        get
        {
            if (_sites.All.Count == 0 && !_isRandom)
            {
                return Math.Clamp(_lastNewOrder + (RepeatsPerStep * _steps), MinComplete, ExecutionsDefault);
            }

            var weight = _sites.All.Sum(static site => site.HasRaced ? 4 : 1);
            return Math.Clamp(ExecutionsPerSite * weight, ExecutionsDefault, MaxExecutions);
        }
    }

    /// <summary>The shared places that were seen.</summary>
    public SharedSites Sites => _sites;

    /// <summary>The calls of machines that were seen.</summary>
    public InjectionPoints Points { get; } = new();

    /// <summary>What a search that ends now has left out of the test's own code; null for nothing.</summary>
    public string? Untried => _executions <= OnlyWaits && !IsSequential ? "no thread was preempted yet"
        : _sites.All.Count(static site => IsOwn(site) && site.Tries == 0) is var count and > 0
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{count:n0} of the {_sites.All.Count(IsOwn):n0} shared-memory accesses in your code were not explored")
        : _executions < MinComplete && !IsSequential ? $"fewer than {MinComplete} schedules were explored"
        : null;

    /// <summary>Plans the next execution.</summary>
    public (ExecutionPlan Plan, IChooser Chooser) Begin(ulong seed)
    {
        // Looking for more places takes a fifth of the time of a large program.
        var looks = _sites.Unprotected is not null
            || _sites.All.Count <= ManySites || _executions < OnlyOwnCode || _executions % 3 == 0;
        var plan = basis with
        {
            Sites = looks ? _sites : null,
            OnRandom = OnRandom,
            OnConcurrency = _isConcurrent ? null : () => _isConcurrent = true,
            DelaysAnswers = true,
            SeenPoints = Points,
            FaultPoint = _executions >= OnlyWaits && _executions % 2 == 1 ? Points.Next() : null,
        };
        _sites.Unprotected?.BeginExecution();
        if (_suspects.TryNext(plan, seed) is { } retry)
        {
            return retry;
        }

        var chance = new RandomWalk(~seed);
        if (_sites.Unprotected is { } unprotected && Draw(chance, 2) == 0)
        {
            return PreemptRarely(plan, unprotected, seed, chance);
        }

        var stage = _executions < OnlyWaits ? Stage.Waits : Turns[_executions % Turns.Length];
        stage = stage == Stage.Discovery && !_sites.Candidates.Any() ? Stage.Sites : stage;
        stage = stage == Stage.Sites && _sites.All.Count == 0 ? (Stage)Draw(chance, (int)Stage.Sites) : stage;
        _reached.Add(stage);
        return stage switch
        {
            Stage.Sites => (
                WithLongPauses(plan with { Focus = DrawSites(chance), PausesTakeTime = Draw(chance, 3) == 0 }),
                new PausingChooser(seed)),
            Stage.Discovery => (
                WithLongPauses(
                    plan with { Sites = _sites, Focus = DrawCandidates(chance).Concat(DrawSites(chance)).ToHashSet() }),
                new PausingChooser(seed)),
            Stage.Locks => (plan with { Locks = true }, new PausingChooser(seed)),
            Stage.Stall => (plan with { StallSteps = _steps }, new RandomWalk(seed)),
            _ when _executions < OnlyWaits => (plan, new RandomWalk(seed)),
            _ when Draw(chance, 2) == 0 => (plan, new PctChooser(seed, depth: 3, _steps, isFair: true)),
            _ => (plan with { MovesWork = true }, new RandomWalk(seed)),
        };

        // On machines, each message is a timer, and faults pause whole processes.
        ExecutionPlan WithLongPauses(ExecutionPlan one) =>
            one with { PausesOutlastTimers = !one.PausesTakeTime && !one.HasMachines && Draw(chance, 2) == 0 };
    }

    /// <summary>Learns from an execution that has passed.</summary>
    public void End(TestReport report)
    {
        _steps = _executions++ < OnlyWaits ? Math.Max(_steps, report.Steps) : _steps;
        if (_executions < ExecutionsDefault && _orders.Add(report.Class))
        {
            _lastNewOrder = _executions;
        }

        if (_executions >= OnlyWaits && _isRandom && GeneratedInputs.In(report.Choices) is [_, ..] inputs)
        {
            _suspects.Learn(_sites.Unprotected ??= new UnprotectedAccesses(), inputs);
        }

        _isConcurrent = _isConcurrent || report.Elapsed > TimeSpan.FromMilliseconds(FaultInjector.Stalls[^1]);
    }

    /// <summary>Says in one line what was explored, and what was not.</summary>
    public override string ToString()
    {
        if (IsSequential)
        {
            return "nothing in the test runs concurrently";
        }

        var tried = _sites.All.Where(static site => site.Tries > 0).ToList();
        var ofPackages = tried.Count(static site => !site.Use.IsOwn);
        (bool IsExplored, string What)[] all =
        [
            (true, "waits"),
            (_reached.Contains(Stage.Locks), "locks"),
            (tried.Count > 0, tried.Count == 0 && _sites.All.Count == 0 ? "" : string.Create(
                CultureInfo.InvariantCulture,
                $"{(tried.Count > 0 && tried.Count < _sites.All.Count ? $"{tried.Count:n0} of " : "")}"
                + $"{_sites.All.Count:n0} shared-memory access{(_sites.All.Count == 1 ? "" : "es")}"
                + $"{(ofPackages > 0 ? $" ({ofPackages:n0} in packages)" : "")}")),
            (_reached.Contains(Stage.Stall), $"stalls up to {FaultInjector.Stalls[^1]} ms"),
            (true, basis.Faults == Faults.None ? "" : $"{basis.Faults} faults".ToLowerInvariant()),
            (false, basis.Faults == Faults.None ? "--faults" : "other faults"),
        ];
        return $"explored {Join(isExplored: true)}; not explored: {Join(isExplored: false)}";

        string Join(bool isExplored) => string.Join(
            ", ", all.Where(one => one.IsExplored == isExplored && one.What.Length > 0).Select(static one => one.What));
    }

    /// <summary>What only the first execution draws is one-time work, such as the seed of hash codes.</summary>
    private void OnRandom() => _isRandom |= _executions > 0;

    /// <summary>
    /// Plans one or two preemptions of a generated scenario. Most races need no more, and with many preemptions another
    /// thread rarely completes several calls inside a window.
    /// </summary>
    private (ExecutionPlan Plan, IChooser Chooser) PreemptRarely(
        ExecutionPlan plan, UnprotectedAccesses unprotected, ulong seed, RandomWalk chance)
    {
        var sites = _sites.All.Where(unprotected.Contains).Select(static site => site.Use).ToList();
        var locks = sites.FindAll(static use => use.IsLock && use.IsOwn);
        var focus = locks.Count > 0 && Draw(chance, 3) > 0 ? locks : sites;
        var visitsPerPause = 2 << Draw(chance, Math.Max(3, int.Log2(focus.Count)));
        return (
            plan with { Focus = focus.Select(static use => use.Site).ToHashSet() },
            new PausingChooser(seed, maxPauses: 1 + Draw(chance, 2), visitsPerPause));
    }

    /// <summary>A database command is the user's, whichever package sends it.</summary>
    private static bool IsOwn(SharedSite site) => site.Use.IsOwn || site.Use.IsCommand;

    private static int Draw(RandomWalk chance, int bound) => chance.Choose(ChoiceKind.Step, "", bound);

    /// <summary>Draws 1, 2, 4 or more accesses that have had no conflict, mostly from the user's code.</summary>
    private List<string> DrawCandidates(RandomWalk chance)
    {
        var all = _sites.Candidates.ToList();
        var own = all.FindAll(static use => use.IsOwn);
        var candidates = own.Count > 0 && Draw(chance, 4) > 0 ? own : all;
        var count = Math.Min(MaxCandidates, 1 << Draw(chance, 2 + int.Log2(candidates.Count)));
        return [.. candidates.OrderBy(_ => Draw(chance, int.MaxValue)).Take(count).Select(static use => use.Site)];
    }

    /// <summary>Draws 1, 2, 4 or more places, and prefers those that have raced or were seldom tried.</summary>
    private HashSet<string> DrawSites(RandomWalk chance)
    {
        var own = _sites.All.Where(IsOwn).ToList();
        var sites = own.Count > 0
            && (_executions < OnlyOwnCode || Draw(chance, _sites.All.Count > ManySites ? 2 : 4) == 0)
            ? own
            : _sites.All;
        if (_sites.Unprotected is { } unprotected && sites.Any(unprotected.Contains) && Draw(chance, 4) > 0)
        {
            // A preemption inside a critical section is mostly equivalent to a preemption before its lock.
            sites = [.. sites.Where(unprotected.Contains)];
        }

        var count = 1 << Draw(chance, 2 + int.Log2(sites.Count));

        // Weighted sampling without replacement (Efraimidis and Spirakis 2006).
        var drawn = sites.OrderBy(site => -Math.Log((1.0 + Draw(chance, int.MaxValue)) / int.MaxValue)
            / ((site.HasRaced ? 4 : 1) + (8.0 / (1 + site.Tries)))
            * (site.Use.Owner == CodeOwner.Infrastructure ? 10 : 1)).Take(count).ToList();
        drawn.ForEach(static site => site.Tries++);
        return [.. drawn.Select(static site => site.Use.Site)];
    }
}
