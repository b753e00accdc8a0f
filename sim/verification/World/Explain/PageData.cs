namespace Vigil.Sim.World.Explain;

/// <summary>The data of a page, which its script reads as JSON.</summary>
internal sealed record PageData
{
    /// <summary>The broken laws, in order of occurrence; empty when all held.</summary>
    public required IReadOnlyList<PageViolation> Violations { get; init; }

    /// <summary>The command that replays the execution.</summary>
    public required string Command { get; init; }

    /// <summary>The seed of the original execution, before shrinking.</summary>
    public required string Seed { get; init; }

    /// <summary>The strategy that made the choices.</summary>
    public required string Strategy { get; init; }

    /// <summary>The mutant that was active; empty for none.</summary>
    public required string Mutant { get; init; }

    /// <summary>The hash of the execution.</summary>
    public required string Hash { get; init; }

    /// <summary>The number of choices.</summary>
    public required int Choices { get; init; }

    /// <summary>The processes, from left to right.</summary>
    public required IReadOnlyList<PageLane> Lanes { get; init; }

    /// <summary>The keys, in order.</summary>
    public required IReadOnlyList<string> Keys { get; init; }

    /// <summary>Everything that happened, in order.</summary>
    public required IReadOnlyList<Moment> Moments { get; init; }

    /// <summary>The number of moments omitted to limit the page's size.</summary>
    public required int LeftOut { get; init; }

    /// <summary>The moment at which the first violation became visible; −1 for none.</summary>
    public required int Target { get; init; }

    /// <summary>The lines of the story, each with the first moment that it describes.</summary>
    public required IReadOnlyList<PageLine> Story { get; init; }

    /// <summary>The faults that affect processes for some time.</summary>
    public required IReadOnlyList<PageFault> Faults { get; init; }

    /// <summary>True when an order of writes was found that explains every response.</summary>
    public required bool IsCertified { get; init; }

    /// <summary>The revisions in order.</summary>
    public required IReadOnlyList<PageRevision> Revisions { get; init; }

    /// <summary>The watches.</summary>
    public required IReadOnlyList<WatchRow> Watches { get; init; }

    /// <summary>The choice that caused the violation; null when not requested.</summary>
    public required PageCause? Cause { get; init; }
}

/// <summary>A law that was broken.</summary>
/// <param name="Law">The name of the law.</param>
/// <param name="Guarantee">The law's guarantee.</param>
/// <param name="Message">What happened instead.</param>
/// <param name="Times">The number of violations.</param>
internal sealed record PageViolation(string Law, string Guarantee, string Message, int Times);

/// <summary>A process.</summary>
/// <param name="Name">The name of the process.</param>
/// <param name="Label">The name to display.</param>
internal sealed record PageLane(string Name, string Label);

/// <summary>A line of the story.</summary>
/// <param name="Text">The text, as in <see cref="Failures.Story"/>.</param>
/// <param name="Moment">The first moment that the line describes.</param>
internal sealed record PageLine(string Text, int Moment);

/// <summary>A fault and the processes that it affects.</summary>
/// <param name="Effect">The effect on them.</param>
/// <param name="Text">A description.</param>
/// <param name="Lanes">The names of the processes.</param>
/// <param name="From">The moment at which the fault started.</param>
/// <param name="To">The moment at which the fault ended.</param>
internal sealed record PageFault(string Effect, string Text, IReadOnlyList<string> Lanes, int From, int To);

/// <summary>A revision in the order of the writes.</summary>
/// <param name="Revision">Its number.</param>
/// <param name="Writer">Describes the operation that created it.</param>
/// <param name="Moment">The moment at which it was created, at the latest.</param>
/// <param name="Changes">The changes that it made.</param>
internal sealed record PageRevision(long Revision, string Writer, int Moment, IReadOnlyList<PageChange> Changes);

/// <summary>A change of a key.</summary>
/// <param name="Key">The key.</param>
/// <param name="IsPut">False for a deletion.</param>
/// <param name="Value">The value after the change.</param>
/// <param name="Version">The version after the change.</param>
/// <param name="Create">The create_revision.</param>
/// <param name="Text">A description.</param>
internal sealed record PageChange(string Key, bool IsPut, string Value, long Version, long Create, string Text);

/// <summary>The ranking of causes, for a chart.</summary>
/// <param name="Points">The measurements, ordered by prefix length.</param>
/// <param name="Moments">The moment at the end of each prefix.</param>
/// <param name="From">The index of the measurement before the largest increase.</param>
/// <param name="To">The index of the measurement after it.</param>
/// <param name="Moment">The moment that caused it; −1 for none.</param>
/// <param name="Text">A description.</param>
internal sealed record PageCause(
    IReadOnlyList<CausePoint> Points, IReadOnlyList<int> Moments, int From, int To, int Moment, string Text);
