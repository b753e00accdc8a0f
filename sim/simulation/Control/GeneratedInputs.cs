using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.Control;

/// <summary>An input that a test generates in each execution, such as a scenario of concurrent calls.</summary>
/// <param name="site">The site of its choices.</param>
/// <param name="seed">The seed of its generator.</param>
/// <param name="shrinkSteps">The index of the simpler candidate to take in each step of shrinking.</param>
internal sealed class GeneratedInput(string site, int seed, IReadOnlyList<int> shrinkSteps)
{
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
}

/// <summary>Records the generated inputs of an execution as choices, so that its schedule replays them.</summary>
/// <param name="choices">The choices of the execution.</param>
/// <param name="plan">Has the inputs to repeat.</param>
internal sealed class GeneratedInputs(ChoiceStream choices, ExecutionPlan plan)
{
    private const string SitePrefix = "generated-input.";

    private int _count;

    /// <summary>The last input; null for none.</summary>
    public GeneratedInput? Last { get; private set; }

    /// <summary>The choices that determine the inputs of an execution.</summary>
    public static List<Choice> In(IEnumerable<Choice> choices) =>
        [.. choices.Where(static choice => choice.Site.StartsWith(SitePrefix, StringComparison.Ordinal))];

    /// <summary>Returns the next input: the input of the plan, or else a random input.</summary>
    public GeneratedInput Next()
    {
        plan.OnRandom?.Invoke();
        var site = $"{SitePrefix}{++_count}";
        var planned = plan.Inputs.Where(choice => choice.Site == site).ToList();
        planned.ForEach(choices.Repeat);
        var seed = planned.Count > 0 ? planned[0].Value : choices.Next(ChoiceKind.Workload, site, int.MaxValue);
        return Last = new GeneratedInput(site, seed, [.. planned.Skip(1).Select(static step => step.Value)]);
    }
}
