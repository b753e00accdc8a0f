namespace Vigil.Sim.Engine;

/// <summary>
/// A strategy that profiles the first execution to learn how much there is to choose, and then updates the expected
/// length with each later one, after a fixed number of further executions have begun, however early it ended.
/// </summary>
/// <remarks>
/// The executions that a chooser is based on depend only on its index, so the number of workers changes nothing.
/// Early executions wait for half of those before them: otherwise as many as can be open would be based on the first
/// alone. Only the lengths of completed executions are kept, because their choosers reference everything that was in
/// them.
/// </remarks>
/// <param name="make">Creates the chooser for a seed and a profile.</param>
internal sealed class Profiled(Func<ulong, Profile, IChooser> make) : ISearch
{
    /// <summary>The maximum delay. One more execution than this can be open at once.</summary>
    public const int MaxDelay = 64;

    private readonly Queue<int> _lengths = [];
    private Profile? _profile;
    private int _begun;
    private int _followed = 1;

    /// <summary>The number of executions from which the execution with an index has learned.</summary>
    public static int KnownBefore(int place) => place - Math.Min(place / 2, MaxDelay);

    public int EndedBefore(int place) => KnownBefore(place);

    public IChooser Begin(ulong seed)
    {
        var known = EndedBefore(_begun++);
        if (_profile is not { } profile)
        {
            return new Profiler(new RandomWalk(seed));
        }

        for (; _followed < known; _followed++)
        {
            profile = profile.Follow(_lengths.Dequeue());
        }

        _profile = profile;
        return make(seed, profile);
    }

    public void End(IChooser chooser, IReadOnlyList<Choice> choices)
    {
        if (chooser is Profiler profiler)
        {
            _profile = profiler.ToProfile();
        }
        else
        {
            _lengths.Enqueue(choices.Count(static choice => choice.Kind == ChoiceKind.Step));
        }
    }
}
