using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.Harness.Workloads;

/// <summary>Draws the choices of a workload, each from a choice site of its own.</summary>
internal sealed class WorkloadRandom(ChoiceStream choices, ChoiceKind kind = ChoiceKind.Workload, string prefix = "")
{
    /// <summary>Draws from sites of their own, whose names begin with a prefix.</summary>
    public WorkloadRandom Within(string sites) => new(choices, kind, prefix + sites);

    public int Below(string site, int bound) => choices.Next(kind, prefix + site, bound);

    public bool Chance(string site, int percent) => choices.Chance(kind, prefix + site, percent);

    public T OneOf<T>(string site, IReadOnlyList<T> options) => options[Below(site, options.Count)];

    public List<int> Some(string site, int bound)
    {
        var some = new List<int>();
        for (var i = 0; i < bound; i++)
        {
            if (Chance(site, 35))
            {
                some.Add(i);
            }
        }

        return some;
    }
}
