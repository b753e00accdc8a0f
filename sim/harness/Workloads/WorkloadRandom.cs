using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Draws the choices of a workload, each from a choice site of its own.</summary>
internal sealed class WorkloadRandom(ChoiceStream choices, ChoiceKind kind = ChoiceKind.Workload, string prefix = "")
{
    /// <summary>The choices of the execution.</summary>
    public ChoiceStream Choices => choices;

    /// <summary>Draws a number of items, in order.</summary>
    public static List<T> Times<T>(int count, Func<T> draw) => [.. Enumerable.Range(0, count).Select(_ => draw())];

    /// <summary>Draws from sites of their own, whose names begin with a prefix.</summary>
    public WorkloadRandom Within(string sites) => new(choices, kind, prefix + sites);

    /// <summary>Draws a number from 0 to <paramref name="bound"/> - 1.</summary>
    public int Below(string site, int bound) => choices.Next(kind, prefix + site, bound);

    /// <summary>Draws a number from <paramref name="min"/> to <paramref name="max"/>, inclusive.</summary>
    public int Between(string site, int min, int max) => min + Below(site, max - min + 1);

    /// <summary>Returns true with a percentage chance.</summary>
    public bool Chance(string site, int percent) => choices.Chance(kind, prefix + site, percent);

    /// <summary>Like <see cref="Chance"/>, but makes no choice for 100 percent.</summary>
    public bool Includes(string site, int percent) => percent == 100 || Chance(site, percent);

    /// <summary>Returns true with the chance that a profile gives a feature.</summary>
    public bool Has(Feature feature, WorkloadProfile profile) => Chance(feature.Site, profile.PercentOf(feature));

    /// <summary>Draws one of some equally likely candidates.</summary>
    public T OneOf<T>(string site, IReadOnlyList<T> options) => options[Below(site, options.Count)];

    /// <summary>Draws some of the numbers from 0 to <paramref name="bound"/> - 1, in order.</summary>
    public List<int> Some(string site, int bound) => [.. Enumerable.Range(0, bound).Where(_ => Chance(site, 35))];
}
