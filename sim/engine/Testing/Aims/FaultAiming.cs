namespace Vigil.Sim.Engine;

/// <summary>Records the calls of one execution, and says at which of them its aimed fault begins.</summary>
/// <remarks>Each decision is a recorded choice, so a schedule replays and shrinks without its search.</remarks>
internal sealed class FaultAiming
{
    private readonly ChoiceStream _choices;
    private readonly FaultAim? _aim;
    private readonly OrderedDictionary<string, (int Count, ulong Faults)> _calls = new(StringComparer.Ordinal);

    /// <param name="choices">The choices of the execution.</param>
    /// <param name="aim">The plan of the search; null to let the chooser decide.</param>
    /// <param name="faults">The names of up to 64 faults.</param>
    public FaultAiming(ChoiceStream choices, FaultAim? aim, IReadOnlyList<string> faults)
    {
        (_choices, _aim, Faults) = (choices, aim, faults);
        IsSampled = Decide("aim.sampled", 2, aim?.IsSampled == true ? 1 : 0) == 1;
        var number = IsSampled ? 0 : Decide("aim.fault", faults.Count + 1, aim?.Call is null ? 0 : aim.Fault + 1);
        Fault = number == 0 ? null : number - 1;
    }

    /// <summary>The names of the faults.</summary>
    public IReadOnlyList<string> Faults { get; }

    /// <inheritdoc cref="FaultAim.IsSampled"/>
    public bool IsSampled { get; }

    /// <summary>The index of the aimed fault; null for none.</summary>
    public int? Fault { get; }

    /// <summary>Whether the aimed fault has begun.</summary>
    public bool HasHit { get; private set; }

    /// <summary>The result of the execution, for its report.</summary>
    public RecordedCalls Recorded => new(Faults, _calls, HasHit);

    /// <summary>Records a call, and returns whether the aimed fault begins there.</summary>
    /// <param name="call">A name that similar calls share, in all executions.</param>
    /// <param name="faults">A bit for each fault that can begin at the call.</param>
    public bool RecordAndTryHit(string call, ulong faults)
    {
        if (IsSampled || HasHit)
        {
            return false;
        }

        var (count, known) = _calls.GetValueOrDefault(call);
        _calls[call] = (++count, known | faults);
        var isPlanned = _aim?.Call == call && count >= _aim.Occurrence;
        return HasHit = Fault is { } fault && (faults >> fault & 1) == 1
            && Decide($"aim.at {call}", 2, isPlanned ? 1 : 0) == 1;
    }

    /// <summary>Decides a variant of the aimed fault by its <see cref="FaultAim.Round"/>.</summary>
    public bool IsInRound(string site, Func<int, bool> selects) =>
        Decide(site, 2, _aim is not null && selects(_aim.Round) ? 1 : 0) == 1;

    private int Decide(string site, int bound, int planned)
    {
        if (_aim is null || bound == 1 || _choices.IsFrozen)
        {
            return _choices.Next(ChoiceKind.Fault, site, bound);
        }

        _choices.Repeat(new Choice(ChoiceKind.Fault, site, bound, planned));
        return planned;
    }
}
