using System.Text.Json.Serialization;

namespace Vigil.Sim.Engine;

/// <summary>The data of a page, which its script reads as JSON.</summary>
internal sealed record PageData
{
    /// <summary>The maximum number of moments, which keeps a page far below two megabytes.</summary>
    public const int MaxMoments = 3000;

    /// <summary>The length at which texts are truncated, if they would make the page too large.</summary>
    private const int MaxText = 240;

    /// <summary>The name of the test; empty for Vigil's own suites.</summary>
    public string Test { get; init; } = "";

    /// <summary>The suite and its scope; empty for a test.</summary>
    public string Suite { get; init; } = "";

    /// <summary>The bounds of a search of all states; empty for other searches.</summary>
    public string Bounds { get; init; } = "";

    /// <summary>The broken laws, in order of occurrence; empty when all held.</summary>
    public IReadOnlyList<PageViolation> Violations { get; init; } = [];

    /// <summary>The command that replays the execution; empty when there is none.</summary>
    public string Command { get; init; } = "";

    /// <summary>The seed of the original execution, before shrinking; empty if the search has none.</summary>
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

    /// <summary>The steps of the trace, each with the first moment that it describes.</summary>
    public required IReadOnlyList<PageLine> Story { get; init; }

    /// <summary>The faults that affect processes for some time.</summary>
    public IReadOnlyList<PageFault> Faults { get; init; } = [];

    /// <summary>Further panels, such as those of Vigil's store.</summary>
    [JsonIgnore]
    public IReadOnlyList<IPanels> Panels { get; init; } = [];

    /// <summary>The data of <see cref="Panels"/> by name. Each is written with all members of its class.</summary>
    public IReadOnlyDictionary<string, object> PanelData =>
        Panels.ToDictionary(static panels => panels.Name, static object (panels) => panels);

    /// <summary>The search for the choice that decides the violation; null when not requested.</summary>
    public PageCause? Cause { get; init; }

    /// <summary>Truncates a long text.</summary>
    public static string Cut(string text) => text.Length <= MaxText ? text : text[..MaxText] + " …";

    /// <summary>Truncates the texts of moments only if they are too long together. A replay has them whole.</summary>
    public static IReadOnlyList<Moment> Fit(IReadOnlyList<Moment> moments) =>
        moments.Sum(static moment => (long)moment.Text.Length) <= MaxMoments * MaxText
            ? moments
            : [.. moments.Select(static moment => moment with { Text = Cut(moment.Text) })];
}

/// <summary>Panels that a simulation adds to the page.</summary>
internal interface IPanels
{
    /// <summary>The name of their data in <c>data.panelData</c>.</summary>
    string Name { get; }

    /// <summary>The script that adds them to the list <c>panels</c>.</summary>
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

/// <summary>A step of the trace.</summary>
/// <param name="Number">Its number, from 1.</param>
/// <param name="Who">Whose line it is.</param>
/// <param name="What">What happened.</param>
/// <param name="IsMarked">Whether the printed trace marks it.</param>
/// <param name="Moment">The moment that the line describes.</param>
internal sealed record PageLine(int Number, string Who, string What, bool IsMarked, int Moment)
{
    /// <summary>The step's last moment before the next step begins. The page shows the state there.</summary>
    public int End { get; private init; }

    /// <summary>Gives each line its <see cref="End"/>.</summary>
    public static IReadOnlyList<PageLine> WithEnds(IReadOnlyList<Moment> moments, IEnumerable<PageLine> lines)
    {
        var all = lines.ToList();
        return [.. all.Zip(all.Skip(1).Select(static next => next.Moment).Append(moments.Count), WithEnd)];

        PageLine WithEnd(PageLine line, int next) => line with
        {
            End = moments.Take(line.Moment..next).LastOrDefault(one => one.Step == line.Number)?.Id ?? line.Moment,
        };
    }
}

/// <summary>A fault and the processes that it affects.</summary>
/// <param name="Effect">The effect on them.</param>
/// <param name="Text">A description.</param>
/// <param name="Lanes">The names of the processes.</param>
/// <param name="From">The moment at which the fault started.</param>
/// <param name="To">The moment at which the fault ended.</param>
internal sealed record PageFault(string Effect, string Text, IReadOnlyList<string> Lanes, int From, int To);

/// <summary>The ranking of causes, for a chart.</summary>
/// <param name="Points">The measurements, ordered by prefix length; empty if no choice decides the failure.</param>
/// <param name="Moments">The moment at the end of each prefix.</param>
/// <param name="From">The index of the measurement before the largest increase.</param>
/// <param name="To">The index of the measurement after it.</param>
/// <param name="Moment">The moment that the deciding choice leads to; −1 for none.</param>
/// <param name="Text">A description.</param>
internal sealed record PageCause(
    IReadOnlyList<CausePoint> Points, IReadOnlyList<int> Moments, int From, int To, int Moment, string Text);
