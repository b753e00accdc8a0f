namespace Vigil.Sim.Engine;

/// <summary>A point where more than one step was enabled, and what was tried there.</summary>
/// <param name="enabled">The enabled steps, in the order in which they were enabled.</param>
/// <param name="sleep">
/// The sleep set: steps that need not be tried here, because they were tried at an equivalent point before.
/// </param>
internal sealed class Node(IReadOnlyList<StepId> enabled, Dictionary<StepId, Footprint[]> sleep)
{
    public IReadOnlyList<StepId> Enabled { get; } = enabled;

    public Dictionary<StepId, Footprint[]> Sleep { get; } = sleep;

    /// <summary>The steps that have to be tried here.</summary>
    public HashSet<StepId> Backtrack { get; } = [];

    /// <summary>The steps that were tried, with what they touched.</summary>
    public Dictionary<StepId, Footprint[]> Done { get; } = [];

    /// <summary>The step that is being tried.</summary>
    public StepId Chosen { get; private set; }

    /// <summary>The number of values if the choice is not of a step; otherwise 0.</summary>
    public int Answers { get; private init; }

    /// <summary>The value that is being tried, from 0.</summary>
    public int Answer { get; private set; }

    /// <summary>Creates the node of a choice that is not of a step, and of which all values are tried.</summary>
    public static Node OfAnswers(int answers) => new([], []) { Answers = answers };

    public void Choose(StepId step)
    {
        Chosen = step;
        Backtrack.Add(step);
    }

    /// <summary>Moves on to what remains to be tried; false when nothing does.</summary>
    public bool ChooseNext()
    {
        if (Answers > 0)
        {
            return ++Answer < Answers;
        }

        foreach (var step in Enabled)
        {
            if (Backtrack.Contains(step) && !Done.ContainsKey(step) && !Sleep.ContainsKey(step))
            {
                Choose(step);
                return true;
            }
        }

        return false;
    }
}
