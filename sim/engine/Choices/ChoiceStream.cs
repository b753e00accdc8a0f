using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Makes all decisions of an execution: asks the chooser, and records its answers.</summary>
internal sealed class ChoiceStream(IChooser chooser)
{
    private readonly List<Choice> _made = new(256);

    /// <summary>Makes the choices.</summary>
    public IChooser Chooser => chooser;

    /// <summary>The choices so far, in order.</summary>
    public IReadOnlyList<Choice> Made => _made;

    /// <summary>A hash of the choices and of everything else that was <see cref="Note(ulong)">noted</see>.</summary>
    public ulong Hash { get; private set; } = 0x9E3779B97F4A7C15UL;

    /// <summary>True once nothing is left to search: every choice is 0, and none is recorded.</summary>
    public bool IsFrozen { get; private set; }

    /// <summary>While true, every choice is 0, and none is recorded. Failures still count.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>Called after the chooser was notified of a step; null for nothing.</summary>
    public Action? OnTaken { get; set; }

    /// <summary>
    /// Returns the name of the running process. If it is set, operations can be removed: see <see cref="Operations"/>.
    /// </summary>
    public Func<string>? Owner { get; set; }

    /// <summary>Stops asking the chooser.</summary>
    public void Freeze() => IsFrozen = true;

    /// <summary>Makes a choice. With a bound of 1 there is nothing to choose, and nothing is recorded.</summary>
    /// <returns>A number in [0, <paramref name="bound"/>).</returns>
    public int Next(ChoiceKind kind, string site, int bound)
    {
        Invariant.Holds(bound >= 1, "A choice must have at least one option.");
        if (bound == 1 || IsFrozen || IsSuspended)
        {
            return 0;
        }

        if (Owner is { } owner && kind is ChoiceKind.Workload or ChoiceKind.Operation)
        {
            site = Operations.SiteOf(owner(), site);
        }

        return Keep(kind, site, bound, chooser.Choose(kind, site, bound));
    }

    /// <summary>Records a given choice. The chooser is still asked, so that a replay stays aligned.</summary>
    public void Repeat(Choice choice)
    {
        chooser.Choose(choice.Kind, choice.Site, choice.Bound);
        Keep(choice.Kind, choice.Site, choice.Bound, choice.Value);
    }

    /// <summary>Starts an operation that shrinking may remove.</summary>
    /// <param name="name">The name that all operations of the same loop share.</param>
    /// <returns>False if the caller must skip the operation.</returns>
    public bool BeginOperation(string name) => Owner is null || Next(ChoiceKind.Operation, $"{name}?", 2) == 1;

    /// <summary>Chooses the next step, by its index.</summary>
    public int NextStep(ReadOnlySpan<Step> enabled) =>
        enabled.Length == 1 || IsFrozen || IsSuspended
            ? 0
            : Keep(ChoiceKind.Step, "step", enabled.Length, chooser.ChooseStep(enabled));

    /// <summary>Notifies the chooser of a step that was taken.</summary>
    internal void Taken(Step step, IReadOnlyList<Footprint> touched)
    {
        if (!IsFrozen)
        {
            chooser.Taken(step, touched);
            OnTaken?.Invoke();
        }
    }

    /// <summary>Notifies the chooser of an enabled step that will never run.</summary>
    internal void Left(Step step)
    {
        if (!IsFrozen)
        {
            chooser.Left(step);
        }
    }

    /// <summary>True for <paramref name="percent"/> of a hundred equally likely values.</summary>
    public bool Chance(ChoiceKind kind, string site, int percent) =>
        percent > 0 && Next(kind, site, 100) >= 100 - percent;

    /// <summary>Adds an observation to the hash, so that executions that differ in it have different hashes.</summary>
    public void Note(ulong observed)
    {
        unchecked
        {
            Hash = (Hash ^ observed) * 0xFF51AFD7ED558CCDUL;
            Hash ^= Hash >> 29;
        }
    }

    private int Keep(ChoiceKind kind, string site, int bound, int value)
    {
        Invariant.Holds(value >= 0 && value < bound, "A chooser must return a value within the bound.");
        _made.Add(new Choice(kind, site, bound, value));
        Note(((ulong)(uint)bound << 32) | ((ulong)(uint)value << 3) | (ulong)kind);
        return value;
    }
}
