using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.Engine.Schedules;

/// <summary>Shrinks a failing execution: simpler choices, and the same failure. Deterministic.</summary>
/// <param name="found">The failing execution.</param>
/// <param name="fails">Runs an execution; returns it if it fails in the same way, and otherwise null.</param>
/// <param name="executionsMax">The maximum number of executions.</param>
/// <param name="isOver">Called after each execution; true stops with the best result so far. Null for never.</param>
internal sealed class ChoiceShrinker<T>(T found, Func<IChooser, T?> fails, int executionsMax, Func<bool>? isOver = null)
    where T : class, IExecution
{
    /// <summary>The number of continuations to try after each choice that is set to 0.</summary>
    private const int WalksEach = 12;

    /// <summary>One in this many executions chooses mostly 0, independently of the original failure.</summary>
    private const int FreshShare = 4;

    /// <summary>The number of choices up to which there are enough executions to try each choice by itself.</summary>
    private const int ShortMax = 200;

    private T _smallest = found;
    private int _left = executionsMax;

    /// <summary>Returns the smallest failing execution that was found; at worst the original.</summary>
    public T Shrink()
    {
        while (_smallest.Choices.Count > ShortMax && ShrinkBySite())
        {
        }

        var walks = _left / FreshShare;
        for (var walk = 1; walk <= walks && _left > 0; walk++)
        {
            IsSmaller(new SimpleWalk([], (ulong)walk));
        }

        bool isSmaller;
        do
        {
            isSmaller = GoElsewhere();
            isSmaller |= LeaveOut();
            isSmaller |= SimplerChoices.Shrink(
                () => [.. _smallest.Choices],
                simpler => IsSmaller(new ReplayChooser(simpler, isStrict: false)),
                () => _left > 0);
        }
        while (isSmaller && _left > 0);
        return _smallest;
    }

    /// <summary>
    /// Sets all choices of a site to 0, such as all latencies; then each single choice of the workload and the faults.
    /// </summary>
    private bool ShrinkBySite()
    {
        var before = _smallest;
        foreach (var site in before.Choices.Where(static one => one.Value > 0).Select(one => one.Site).Distinct())
        {
            Try(_smallest.Choices.Where(choice => choice.Site != site));
        }

        for (var place = 0; place < _smallest.Choices.Count; place++)
        {
            if (_smallest.Choices[place] is { Kind: ChoiceKind.Workload or ChoiceKind.Fault, Value: > 0 })
            {
                Try(_smallest.Choices.Select((choice, i) => i == place ? choice with { Value = 0 } : choice));
            }
        }

        return _smallest != before;

        bool Try(IEnumerable<Choice> choices) => _left > 0 && IsSmaller(new SiteChooser(choices));
    }

    /// <summary>
    /// Sets each choice to 0 in turn and continues from there with mostly 0: where one choice decides what the later
    /// ones mean, their recorded values are of no use.
    /// </summary>
    private bool GoElsewhere()
    {
        var isSmaller = false;
        for (var place = 0; place < _smallest.Choices.Count && _left > 0; place++)
        {
            if (_smallest.Choices[place].Value == 0)
            {
                continue;
            }

            Choice[] prefix = [.. _smallest.Choices.Take(place), _smallest.Choices[place] with { Value = 0 }];
            for (var walk = 1; walk <= WalksEach && _left > 0; walk++)
            {
                if (IsSmaller(new SimpleWalk(prefix, (ulong)walk)))
                {
                    isSmaller = true;
                    break;
                }
            }
        }

        return isSmaller;
    }

    /// <summary>Removes runs of choices, long runs first.</summary>
    private bool LeaveOut()
    {
        var isSmaller = false;
        for (var length = _smallest.Choices.Count / 2; length >= 1; length /= 2)
        {
            for (var start = 0; start + length <= _smallest.Choices.Count && _left > 0;)
            {
                Choice[] fewer = [.. _smallest.Choices.Take(start), .. _smallest.Choices.Skip(start + length)];
                if (IsSmaller(new ReplayChooser(fewer, isStrict: false)))
                {
                    isSmaller = true;
                }
                else
                {
                    start += length;
                }
            }
        }

        return isSmaller;
    }

    private bool IsSmaller(IChooser chooser)
    {
        var report = fails(chooser);
        _left = isOver?.Invoke() == true ? 0 : _left - 1;
        if (report is null || Size(report).CompareTo(Size(_smallest)) >= 0)
        {
            return false;
        }

        _smallest = report;
        return true;
    }

    private static ((int, int), long Sum) Size(T report) =>
        (report.Size, report.Choices.Sum(static choice => (long)choice.Value));
}
