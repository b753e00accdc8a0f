using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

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

    /// <summary>Selects what the scenario explores.</summary>
    public ScenarioVariant Variant { get; init; }

    /// <summary>The mutations of a <see cref="PairScenario"/>, in order.</summary>
    public IReadOnlyList<ScenarioMutation> Mutations { get; init; } = [];

    /// <summary>The operations of the parallel calls and the kinds of their results. Set by the test.</summary>
    public string Outcome { get; set; } = "";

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
    public Choice[] ChoicesForPair(int scenario, int scenarioSeed, IEnumerable<ScenarioMutation> mutations) =>
    [
        new(ChoiceKind.Workload, site + GeneratedInputs.PairSuffix, int.MaxValue, scenario),
        GeneratedInputs.ChoiceOf(site, ScenarioVariant.PreemptedEnumerations),
        .. mutations.Select(mutation =>
            new Choice(ChoiceKind.Workload, site + GeneratedInputs.MutationSuffix, int.MaxValue, mutation.Value)),
        new(ChoiceKind.Workload, site, int.MaxValue, scenarioSeed),
    ];
}

/// <summary>What a scenario explores besides its calls.</summary>
internal enum ScenarioVariant
{
    /// <summary>Nothing.</summary>
    Plain,

    /// <summary>Time passes, so that timers fire.</summary>
    TimeSteps,

    /// <summary>Other threads run while a returned sequence is enumerated.</summary>
    PreemptedEnumerations,
}

/// <summary>A random change of a scenario in which one thread runs while the other thread is preempted.</summary>
/// <param name="Value">The value of the mutation's choice. Its lowest bit selects the thread.</param>
internal readonly record struct ScenarioMutation(int Value)
{
    /// <summary>The thread that runs during the preemption, which is 1 or 2.</summary>
    public int Thread => 1 + (Value % 2);

    /// <summary>The seed of the change.</summary>
    public int Seed => Value / 2;

    /// <summary>Creates a mutation.</summary>
    public static ScenarioMutation Of(int thread, int seed) => new((seed % (int.MaxValue / 2) * 2) + thread - 1);
}

/// <summary>Records the generated inputs of an execution as choices, so that its schedule replays them.</summary>
/// <param name="choices">The choices of the execution.</param>
/// <param name="plan">Has the inputs to repeat.</param>
internal sealed class GeneratedInputs(ChoiceStream choices, ExecutionPlan plan)
{
    /// <summary>Follows the site of an input in the site of its <see cref="GeneratedInput.PairScenario"/>.</summary>
    public const string PairSuffix = ".pair";

    /// <summary>Follows the site of an input in the site of its <see cref="GeneratedInput.Variant"/>.</summary>
    public const string VariantSuffix = ".variant";

    /// <summary>Follows the site of an input in the site of its <see cref="GeneratedInput.Mutations"/>.</summary>
    public const string MutationSuffix = ".mutation";

    /// <summary>The variants by the value of their choice.</summary>
    public static readonly ScenarioVariant[] Variants =
    [
        ScenarioVariant.Plain, ScenarioVariant.Plain, ScenarioVariant.TimeSteps, ScenarioVariant.PreemptedEnumerations,
    ];

    private const string SitePrefix = "generated-input.";

    private readonly List<GeneratedInput> _all = [];

    /// <summary>The inputs so far.</summary>
    public IReadOnlyList<GeneratedInput> All => _all;

    /// <summary>The last input; null for none.</summary>
    public GeneratedInput? Last => _all.LastOrDefault();

    /// <summary>Whether the choices at a site determine an input.</summary>
    public static bool IsSite(string site) => site.StartsWith(SitePrefix, StringComparison.Ordinal);

    /// <summary>The choice that selects the variant of the input at a site.</summary>
    public static Choice ChoiceOf(string site, ScenarioVariant variant) =>
        new(ChoiceKind.Workload, site + VariantSuffix, Variants.Length, Array.IndexOf(Variants, variant));

    /// <summary>The choices that determine the inputs of an execution.</summary>
    public static List<Choice> In(IEnumerable<Choice> choices) =>
        [.. choices.Where(static choice => IsSite(choice.Site))];

    /// <summary>Returns the next input: the input of the plan, or else a random input.</summary>
    public GeneratedInput Next()
    {
        plan.OnRandom?.Invoke();
        var site = $"{SitePrefix}{_all.Count + 1}";
        int? pair = RepeatPlanned(site + PairSuffix) is [var scenario] ? scenario : null;
        var variant = RepeatPlanned(site + VariantSuffix) is [var index]
            ? Variants[index]
            : Variants[choices.Next(ChoiceKind.Workload, site + VariantSuffix, Variants.Length)];
        var mutations = RepeatPlanned(site + MutationSuffix).ConvertAll(static value => new ScenarioMutation(value));
        var planned = RepeatPlanned(site);
        var seed = planned.Count > 0 ? planned[0] : choices.Next(ChoiceKind.Workload, site, int.MaxValue);
        _all.Add(new GeneratedInput(site, seed, [.. planned.Skip(1)])
        {
            PairScenario = pair,
            Variant = variant,
            Mutations = mutations,
        });
        return _all[^1];
    }

    private List<int> RepeatPlanned(string site)
    {
        var planned = plan.Inputs.Where(choice => choice.Site == site).ToList();
        planned.ForEach(choices.Repeat);
        return planned.ConvertAll(static choice => choice.Value);
    }
}
