namespace Vigil.Sim.Engine;

/// <summary>A path to a violation.</summary>
/// <param name="Violation">The violation.</param>
/// <param name="Choices">The choices with which <see cref="StateSpace.Walk"/> follows the path.</param>
/// <param name="Steps">The number of actions on the path.</param>
internal sealed record Counterexample(StateViolation Violation, IReadOnlyList<Choice> Choices, int Steps)
{
    /// <summary>The name of the search in schedule files.</summary>
    public const string Strategy = "BreadthFirst";

    private const string Site = "states.action";

    /// <summary>Chooses an initial state or an action, by its index.</summary>
    public static int Choose(ChoiceStream choices, int count) => choices.Next(ChoiceKind.Fault, Site, count);

    /// <summary>Creates a counterexample from the index of its initial state and of each action.</summary>
    public static Counterexample Of(StateViolation violation, IReadOnlyList<(int Index, int Count)> path)
    {
        // A choice stream doesn't record a choice that has only one option.
        var choices = path
            .Where(static step => step.Count > 1)
            .Select(static step => new Choice(ChoiceKind.Fault, Site, step.Count, step.Index));
        return new Counterexample(violation, [.. choices], path.Count - 1);
    }
}
