namespace Vigil.Sim.Engine;

/// <summary>Shrinks a failing execution: a simpler input, simpler choices, and the same failure.</summary>
/// <remarks>
/// Deterministic, and bounded in executions. Its only state is the smallest failure so far, so shrinking can be
/// resumed from its result. 0 is the simplest value of every choice.
/// </remarks>
/// <param name="found">The failing execution.</param>
/// <param name="run">Runs the input of an execution with a chooser.</param>
/// <param name="failsAlike">Whether an execution fails in the same way as the original.</param>
/// <param name="limits">When to stop. Shrinking also stops at an execution that was abandoned.</param>
internal sealed class Shrinker<T>(T found, Func<T, IChooser, T> run, Predicate<T> failsAlike, ShrinkLimits limits)
    where T : class, IExecution
{
    /// <summary>The number of continuations to try after each choice that is set to 0.</summary>
    private const int WalksEach = 12;

    /// <summary>One in this many executions chooses mostly 0, independently of the original failure.</summary>
    private const int FreshShare = 4;

    /// <summary>The number of choices up to which there are enough executions to try each choice by itself.</summary>
    private const int MaxShort = 200;

    /// <summary>The largest bound of a choice whose values are all tried.</summary>
    private const int MaxSmallBound = 32;

    /// <summary>The limits of <see cref="ShrinkOtherFailures"/>.</summary>
    private const int MaxOtherSeeds = 60, MaxOtherFailures = 4;

    /// <summary>The number of executions that look for the end of the part of a schedule that matters.</summary>
    private const int ScheduleBisections = 5;

    /// <summary>
    /// The number of schedules to try for each simpler input, by pass. Most inputs that still fail do so with one of
    /// the first, and executions get cheaper with every part removed.
    /// </summary>
    private static readonly int[] SchedulesEach = [2, 5, 24];

    private T _smallest = found;
    private int _left = found.IsRunaway ? 0 : limits.MaxExecutions;
    private ulong _seed;

    /// <summary>
    /// Lists copies of the smallest failure with a simpler input, such as fewer clients. Its argument returns the
    /// smallest failure, which changes while the list is read. Null for a test that draws all it does from its choices.
    /// </summary>
    public Func<Func<T>, IEnumerable<T>>? SimplerInputs { get; init; }

    /// <summary>
    /// Whether each write and fault has its own sites. Its choices then keep their meaning when other choices change.
    /// </summary>
    public bool HasStableSites { get; init; }

    /// <summary>Called with each smaller failure; null for no callback.</summary>
    public Action<T>? OnSmaller { get; init; }

    /// <summary>After <see cref="Shrink"/>: whether everything was tried before a limit was reached.</summary>
    public bool IsMinimal => _left > 0;

    /// <summary>Returns the smallest failing execution that was found; at worst the original.</summary>
    /// <exception cref="OperationCanceledException"><see cref="ShrinkLimits.Stop"/> was canceled.</exception>
    public T Shrink()
    {
        if (SimplerInputs is { } inputs)
        {
            foreach (var schedules in SchedulesEach)
            {
                ZeroSchedule();
                Repeat(() => SimplifyInput(inputs, schedules));
            }

            while (Repeat(LowerChoices) && Repeat(() => SimplifyInput(inputs, SchedulesEach[0])))
            {
            }

            return _smallest;
        }

        if (HasStableSites)
        {
            ShrinkSites();
            ShrinkOtherFailures();
            return _smallest;
        }

        if (_smallest.Choices.Any(Operations.Runs))
        {
            Repeat(() =>
            {
                ZeroSchedule();
                RemoveOperations();
                ZeroSites();
            });
        }
        else if (_smallest.Choices.Count > MaxShort)
        {
            Repeat(ZeroSites);
        }

        for (var (walk, walks) = (1, _left / FreshShare); walk <= walks; walk++)
        {
            IsSmaller(new SimpleWalk([], (ulong)walk));
        }

        Repeat(() =>
        {
            ContinueElsewhere();
            RemoveChoices();
            LowerChoices();
        });
        return _smallest;
    }

    private static ((int, int), long Sum) Size(T execution) =>
        (execution.Size, execution.Choices.Sum(static choice => (long)choice.Value));

    /// <summary>Repeats a pass until it finds nothing smaller; returns whether it ever did.</summary>
    private bool Repeat(Action pass)
    {
        var first = _smallest;
        T before;
        do
        {
            before = _smallest;
            pass();
        }
        while (!ReferenceEquals(_smallest, before) && _left > 0);
        return !ReferenceEquals(_smallest, first);
    }

    /// <summary>
    /// The old choices don't fit a changed input, so each one is tried with several schedules: the old one adapted,
    /// the simplest one, and random ones.
    /// </summary>
    private void SimplifyInput(Func<Func<T>, IEnumerable<T>> inputs, int schedules)
    {
        foreach (var simpler in inputs(() => _smallest).TakeWhile(_ => _left > 0))
        {
            for (var i = 0; i < schedules; i++)
            {
                IChooser chooser = i switch
                {
                    0 => new ReplayChooser(_smallest.Choices, isStrict: false),
                    1 => new ReplayChooser([], isStrict: false),
                    _ => new RandomWalk(++_seed),
                };
                if (Run(simpler, chooser) is { } failure)
                {
                    Keep(failure);
                    break;
                }
            }
        }
    }

    /// <summary>Sets the choices of steps and latencies to 0: all choices, or else the last choices.</summary>
    private void ZeroSchedule()
    {
        ChoiceKind[] both = [ChoiceKind.Step, ChoiceKind.Latency];
        if (!_smallest.Choices.Any(choice => choice.Value > 0 && both.Contains(choice.Kind)) || ZeroFrom(0, both))
        {
            return;
        }

        Array.ForEach(both, kind => ZeroFrom(0, kind));
        var (tooFew, enough) = (0, _smallest.Choices.Count);
        for (var i = 0; i < ScheduleBisections; i++)
        {
            var kept = (tooFew + enough) / 2;
            (tooFew, enough) = ZeroFrom(kept, both) ? (tooFew, kept) : (kept, enough);
        }

        bool ZeroFrom(int start, params ChoiceKind[] kinds) => IsSmaller(
            new SiteChooser(_smallest.Choices.Where((choice, i) => i < start || !kinds.Contains(choice.Kind))));
    }

    /// <summary>Removes runs of operations from each loop. Long runs and late runs are tried first.</summary>
    private void RemoveOperations()
    {
        foreach (var loop in _smallest.Choices.Where(Operations.Runs).Select(static choice => choice.Site).Distinct())
        {
            for (var length = CountIn(loop); length > 0; length = length == 1 ? 0 : (length + 1) / 2)
            {
                for (var end = CountIn(loop); end > 0 && _left > 0; end = Math.Min(end - length, CountIn(loop)))
                {
                    var first = Math.Max(0, end - length);
                    var withoutValues = Operations.Skip(_smallest.Choices, loop, first, end - first, dropsValues: true);
                    var hasValues = withoutValues.Count < _smallest.Choices.Count;
                    if (!IsSmaller(new SiteChooser(withoutValues)) && hasValues && length == 1)
                    {
                        IsSmaller(
                            new SiteChooser(Operations.Skip(_smallest.Choices, loop, first, 1, dropsValues: false)));
                    }
                }
            }
        }

        int CountIn(string loop) => _smallest.Choices.Count(choice => Operations.Runs(choice) && choice.Site == loop);
    }

    /// <summary>
    /// Sets all choices of a site to 0, such as all latencies; then each single choice of the workload and the faults.
    /// </summary>
    private void ZeroSites()
    {
        var changed = _smallest.Choices.Where(static choice => choice.Value > 0);
        foreach (var site in changed.Select(static choice => choice.Site).Distinct())
        {
            if (_left > 0 && _smallest.Choices.Any(choice => choice.Site == site && choice.Value > 0))
            {
                IsSmaller(new SiteChooser(_smallest.Choices.Where(choice => choice.Site != site)));
            }
        }

        for (var place = 0; place < _smallest.Choices.Count && _left > 0; place++)
        {
            if (_smallest.Choices[place] is { Kind: ChoiceKind.Workload or ChoiceKind.Fault, Value: > 0 })
            {
                IsSmaller(new SiteChooser(Lowered(place, place + 1, int.MaxValue)));
            }
        }
    }

    /// <summary>
    /// Sets each choice to 0 in turn and continues from there with mostly 0: where one choice decides what the later
    /// ones mean, their recorded values are of no use.
    /// </summary>
    private void ContinueElsewhere()
    {
        for (var place = 0; place < _smallest.Choices.Count && _left > 0; place++)
        {
            if (_smallest.Choices[place].Value == 0)
            {
                continue;
            }

            Choice[] prefix = [.. _smallest.Choices.Take(place), _smallest.Choices[place] with { Value = 0 }];
            for (var walk = 1; walk <= WalksEach && !IsSmaller(new SimpleWalk(prefix, (ulong)walk)); walk++)
            {
            }
        }
    }

    private void ShrinkSites() => Repeat(() =>
    {
        ZeroSchedule();
        ZeroSites();
        LowerSmallChoices();
    });

    /// <summary>Escapes a local minimum: other seeds often reach the same failure with fewer faults.</summary>
    private void ShrinkOtherFailures()
    {
        var others = Enumerable.Range(0, MaxOtherSeeds).Select(_ => Run(_smallest, new RandomWalk(++_seed)));
        foreach (var other in others.OfType<T>().Take(MaxOtherFailures))
        {
            var best = _smallest;
            _smallest = other;
            ShrinkSites();
            Keep(Size(_smallest).CompareTo(Size(best)) < 0 ? _smallest : best);
        }
    }

    /// <summary>Tries the lower values of each fault and size. A lower seed would not be simpler.</summary>
    private void LowerSmallChoices()
    {
        for (var place = 0; place < _smallest.Choices.Count && _left > 0; place++)
        {
            if (_smallest.Choices[place] is { Kind: ChoiceKind.Workload or ChoiceKind.Fault, Bound: <= MaxSmallBound })
            {
                var by = _smallest.Choices[place].Value - 1;
                while (by > 0 && !IsSmaller(new SiteChooser(Lowered(place, place + 1, by))))
                {
                    by--;
                }
            }
        }
    }

    /// <summary>Removes runs of choices, long runs first.</summary>
    private void RemoveChoices()
    {
        for (var length = _smallest.Choices.Count / 2; length >= 1; length /= 2)
        {
            for (var start = 0; start + length <= _smallest.Choices.Count && _left > 0;)
            {
                if (!IsSmaller([.. _smallest.Choices.Take(start), .. _smallest.Choices.Skip(start + length)]))
                {
                    start += length;
                }
            }
        }
    }

    /// <summary>Sets runs of choices to 0, long runs first; then lowers single ones by bisection.</summary>
    private void LowerChoices()
    {
        for (var length = _smallest.Choices.Count; length >= 1; length /= 2)
        {
            for (var start = 0; start < _smallest.Choices.Count && _left > 0; start += length)
            {
                if (_smallest.Choices.Skip(start).Take(length).Any(static choice => choice.Value > 0))
                {
                    IsSmaller(Lowered(start, start + length, int.MaxValue));
                }
            }
        }

        for (var place = 0; place < _smallest.Choices.Count && _left > 0; place++)
        {
            for (var by = _smallest.Choices[place].Value / 2; by >= 1; by /= 2)
            {
                while (place < _smallest.Choices.Count
                    && _smallest.Choices[place].Value > by
                    && IsSmaller(Lowered(place, place + 1, by)))
                {
                }
            }
        }
    }

    /// <summary>The smallest failure's choices, with those from a start up to an exclusive end lowered.</summary>
    private Choice[] Lowered(int start, int end, int by) =>
    [
        .. _smallest.Choices.Select(
            (choice, i) => i >= start && i < end ? choice with { Value = Math.Max(0, choice.Value - by) } : choice),
    ];

    private bool IsSmaller(Choice[] choices) => IsSmaller(new ReplayChooser(choices, isStrict: false));

    private bool IsSmaller(IChooser chooser)
    {
        if (Run(_smallest, chooser) is not { } failure || Size(failure).CompareTo(Size(_smallest)) >= 0)
        {
            return false;
        }

        Keep(failure);
        return true;
    }

    /// <summary>Runs an execution, unless a limit is reached; returns it if it fails.</summary>
    private T? Run(T input, IChooser chooser)
    {
        limits.Stop.ThrowIfCancellationRequested();
        if (_left <= 0)
        {
            return null;
        }

        var execution = run(input, chooser);
        limits.OnExecution?.Invoke();
        _left = execution.IsRunaway || limits.IsOver?.Invoke() == true ? 0 : _left - 1;
        return failsAlike(execution) ? execution : null;
    }

    private void Keep(T failure)
    {
        _smallest = failure;
        OnSmaller?.Invoke(failure);
    }
}
