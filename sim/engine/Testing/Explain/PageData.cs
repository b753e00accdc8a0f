using System.Text.Json.Serialization;

namespace Vigil.Sim.Engine;

/// <summary>The data of a page, which its script reads as JSON.</summary>
internal sealed record PageData
{
    /// <summary>The maximum number of moments, which keeps a page far below two megabytes.</summary>
    public const int MaxMoments = 3000;

    /// <summary>The length at which texts are truncated. A replay shows them in full.</summary>
    private const int MaxText = 240;

    /// <summary>The name of the test; empty for a workload of Vigil's own simulation.</summary>
    public string Test { get; init; } = "";

    /// <summary>The broken laws, in order of occurrence; empty when all held.</summary>
    public IReadOnlyList<PageViolation> Violations { get; init; } = [];

    /// <summary>The command that replays the execution; empty when there is none.</summary>
    public string Command { get; init; } = "";

    /// <summary>The seed of the original execution, before shrinking.</summary>
    public string Seed { get; init; } = "";

    /// <summary>The strategy that made the choices.</summary>
    public string Strategy { get; init; } = "";

    /// <summary>The mutant that was active; empty for none.</summary>
    public string Mutant { get; init; } = "";

    /// <summary>The hash of the execution.</summary>
    public string Hash { get; init; } = "";

    /// <summary>The number of choices.</summary>
    public required int Choices { get; init; }

    /// <summary>The processes, from left to right.</summary>
    public required IReadOnlyList<PageLane> Lanes { get; init; }

    /// <summary>The keys, in order.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>Everything that happened, in order.</summary>
    public required IReadOnlyList<Moment> Moments { get; init; }

    /// <summary>The number of moments omitted to limit the page's size.</summary>
    public required int LeftOut { get; init; }

    /// <summary>The moment at which the first violation became visible; −1 for none.</summary>
    public required int Target { get; init; }

    /// <summary>The lines of the story, each with the first moment that it describes.</summary>
    public required IReadOnlyList<PageLine> Story { get; init; }

    /// <summary>The faults that affect processes for some time.</summary>
    public IReadOnlyList<PageFault> Faults { get; init; } = [];

    /// <summary>Further panels, such as those of Vigil's store; null for none.</summary>
    [JsonIgnore]
    public IPanels? Panels { get; init; }

    /// <summary>The data of <see cref="Panels"/>, which is written with all members of its class.</summary>
    public object? PanelData => Panels;

    /// <summary>The choice that caused the violation; null when not requested.</summary>
    public required PageCause? Cause { get; init; }

    /// <summary>Truncates a long text.</summary>
    public static string Cut(string text) => text.Length <= MaxText ? text : text[..MaxText] + " …";
}

/// <summary>Panels that a simulation adds to the page.</summary>
internal interface IPanels
{
    /// <summary>The script that adds them to the list <c>panels</c>; their data are <c>data.panelData</c>.</summary>
    string Script { get; }

    /// <summary>Their style sheet.</summary>
    string Style { get; }
}

/// <summary>A law that was broken.</summary>
/// <param name="Law">The name of the law; empty for the failure of a test.</param>
/// <param name="Guarantee">The law's guarantee.</param>
/// <param name="Message">What happened instead.</param>
/// <param name="Times">The number of violations.</param>
internal sealed record PageViolation(string Law, string Guarantee, string Message, int Times);

/// <summary>A process.</summary>
/// <param name="Name">The name of the process.</param>
/// <param name="Label">The name to display.</param>
internal sealed record PageLane(string Name, string Label);

/// <summary>A line of the story.</summary>
/// <param name="Number">Its number, from 1.</param>
/// <param name="Who">Whose line it is.</param>
/// <param name="What">What happened.</param>
/// <param name="IsBroken">True when a violation refers to it.</param>
/// <param name="Moment">The moment that the line describes.</param>
internal sealed record PageLine(int Number, string Who, string What, bool IsBroken, int Moment);

/// <summary>A fault and the processes that it affects.</summary>
/// <param name="Effect">The effect on them.</param>
/// <param name="Text">A description.</param>
/// <param name="Lanes">The names of the processes.</param>
/// <param name="From">The moment at which the fault started.</param>
/// <param name="To">The moment at which the fault ended.</param>
internal sealed record PageFault(string Effect, string Text, IReadOnlyList<string> Lanes, int From, int To);

/// <summary>The ranking of causes, for a chart.</summary>
/// <param name="Points">The measurements, ordered by prefix length.</param>
/// <param name="Moments">The moment at the end of each prefix.</param>
/// <param name="From">The index of the measurement before the largest increase.</param>
/// <param name="To">The index of the measurement after it.</param>
/// <param name="Moment">The moment that caused it; −1 for none.</param>
/// <param name="Text">A description.</param>
internal sealed record PageCause(
    IReadOnlyList<CausePoint> Points, IReadOnlyList<int> Moments, int From, int To, int Moment, string Text);
