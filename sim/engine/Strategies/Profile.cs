namespace Vigil.Sim.Engine;

/// <summary>
/// What the executions so far were like: their length, the work of their lanes, and what several lanes touch.
/// </summary>
/// <remarks>
/// Lanes are distinguished by name, which stays the same across executions. Immutable, so that choosers on several
/// threads can share it.
/// </remarks>
internal sealed class Profile
{
    private readonly IReadOnlyDictionary<string, LaneWork> _work;
    private readonly int _choices;

    /// <param name="choices">The number of choices of a step; not negative.</param>
    /// <param name="shared">The objects that more than one lane touches.</param>
    /// <param name="work">The work of the lanes of each name.</param>
    public Profile(int choices, IReadOnlyList<int> shared, IReadOnlyDictionary<string, LaneWork> work)
    {
        _choices = choices;
        Shared = shared;
        _work = work;
    }

    /// <summary>The number of choices of a step. At least 1.</summary>
    public int Choices => Math.Max(1, _choices);

    /// <summary>
    /// The numbers of the objects that more than one lane touches: the same in each execution, up to the order of
    /// their creation.
    /// </summary>
    public IReadOnlyList<int> Shared { get; }

    /// <summary>
    /// Returns the profile after another execution. The length of executions depends on what happens in them, so it
    /// is updated each time.
    /// </summary>
    /// <param name="choices">The number of choices of a step in that execution.</param>
    public Profile Follow(int choices) => new(((_choices * 3) + choices) / 4, Shared, _work);

    /// <summary>
    /// The expected number of steps of a lane with this name and its descendants that touch
    /// <paramref name="resource"/>, or of all their steps when that is null. At least 1.
    /// </summary>
    public double Expected(Lane lane, int? resource) =>
        _work.TryGetValue(lane.Name, out var work) ? Math.Max(1, work.Average(resource)) : 1;
}
