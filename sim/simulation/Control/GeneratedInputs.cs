using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.Control;

/// <summary>An input that a test generates in each execution, such as a scenario of concurrent calls.</summary>
/// <param name="site">The site of its choices.</param>
/// <param name="seed">The seed of its generator.</param>
/// <param name="shrinkSteps">The index of the simpler candidate to take in each step of shrinking.</param>
internal sealed class GeneratedInput(string site, int seed, IReadOnlyList<int> shrinkSteps)
{
    /// <summary>The site of its choices.</summary>
    public string Site => site;

    /// <summary>The names of the pairs of operations that can run concurrently. Set by the test.</summary>
    public IReadOnlyList<(string First, string Second)> Pairs { get; set; } = [];

    /// <summary>
    /// Selects a scenario with two concurrent calls, as state * number of pairs + pair; null for any scenario.
    /// </summary>
    public int? PairScenario { get; init; }

    /// <summary>The seed of its generator.</summary>
    public int Seed => seed;

    /// <summary>The index of the simpler candidate to take in each step of shrinking.</summary>
    public IReadOnlyList<int> ShrinkSteps => shrinkSteps;

    /// <summary>Counts the simpler candidates of the input. Set by the test.</summary>
    public Func<int> CountCandidates { get; set; } = static () => 0;

    /// <summary>Describes the input if the execution ends while the test uses it. Set by the test.</summary>
    public Func<string> Describe { get; set; } = static () => "";

    /// <summary>The choice that replaces the input with a simpler candidate.</summary>
    public Choice ChoiceFor(int candidate) => new(ChoiceKind.Workload, site, int.MaxValue, candidate);

    /// <summary>The choices that replace the input with a <see cref="PairScenario"/>.</summary>
    public Choice[] ChoicesForPair(int scenario, int scenarioSeed) =>
    [
        new(ChoiceKind.Workload, site + GeneratedInputs.PairSuffix, int.MaxValue, scenario),
        new(ChoiceKind.Workload, site, int.MaxValue, scenarioSeed),
    ];
}

/// <summary>Records the generated inputs of an execution as choices, so that its schedule replays them.</summary>
/// <param name="choices">The choices of the execution.</param>
/// <param name="plan">Has the inputs to repeat.</param>
internal sealed class GeneratedInputs(ChoiceStream choices, ExecutionPlan plan)
{
    /// <summary>Follows the site of an input in the site of its <see cref="GeneratedInput.PairScenario"/>.</summary>
    public const string PairSuffix = ".pair";

    private const string SitePrefix = "generated-input.";

    private readonly List<GeneratedInput> _all = [];

    /// <summary>The inputs so far.</summary>
    public IReadOnlyList<GeneratedInput> All => _all;

    /// <summary>The last input; null for none.</summary>
    public GeneratedInput? Last => _all.LastOrDefault();

    /// <summary>Whether the choices at a site determine an input.</summary>
    public static bool IsSite(string site) => site.StartsWith(SitePrefix, StringComparison.Ordinal);

    /// <summary>The choices that determine the inputs of an execution.</summary>
    public static List<Choice> In(IEnumerable<Choice> choices) =>
        [.. choices.Where(static choice => IsSite(choice.Site))];

    /// <summary>Returns the next input: the input of the plan, or else a random input.</summary>
    public GeneratedInput Next()
    {
        plan.OnRandom?.Invoke();
        var site = $"{SitePrefix}{_all.Count + 1}";
        int? pair = RepeatPlanned(site + PairSuffix) is [var scenario] ? scenario : null;
        var planned = RepeatPlanned(site);
        var seed = planned.Count > 0 ? planned[0] : choices.Next(ChoiceKind.Workload, site, int.MaxValue);
        _all.Add(new GeneratedInput(site, seed, [.. planned.Skip(1)]) { PairScenario = pair });
        return _all[^1];
    }

    private List<int> RepeatPlanned(string site)
    {
        var planned = plan.Inputs.Where(choice => choice.Site == site).ToList();
        planned.ForEach(choices.Repeat);
        return planned.ConvertAll(static choice => choice.Value);
    }
}
