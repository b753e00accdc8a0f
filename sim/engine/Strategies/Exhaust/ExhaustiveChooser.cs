using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>
/// Follows the path of choices that is being tried, and extends it at its end, without taking steps in the sleep set.
/// </summary>
/// <remarks>Choices other than steps are 0, unless they branch: then each value is tried in turn.</remarks>
internal sealed class ExhaustiveChooser(List<Node> path, bool reduces, bool branches = false) : IChooser
{
    private readonly List<TakenStep> _steps = [];
    private readonly List<(int After, TakenStep Step)> _left = [];
    private readonly List<StepId> _waking = [];
    private Dictionary<StepId, Footprint[]> _sleep = [];
    private Node? _node;
    private int _depth;

    /// <summary>The steps so far, in order.</summary>
    public IReadOnlyList<TakenStep> Steps => _steps;

    /// <summary>
    /// The enabled steps that were not taken, each with the index in <see cref="Steps"/> after which it counts; after
    /// the last step if there is no such index.
    /// </summary>
    public IReadOnlyList<(int After, TakenStep Step)> NotTaken => _left;

    public int Choose(ChoiceKind kind, string site, int bound)
    {
        if (!branches)
        {
            return 0;
        }

        if (_depth == path.Count)
        {
            path.Add(Node.OfAnswers(bound));
        }

        return path[_depth++].Answer;
    }

    public int ChooseStep(ReadOnlySpan<Step> enabled)
    {
        if (enabled.Length == 1)
        {
            return 0;
        }

        _node = _depth < path.Count ? path[_depth] : NewNode(enabled);
        _depth++;
        _sleep = new Dictionary<StepId, Footprint[]>(_node.Sleep);
        foreach (var (step, touched) in _node.Done)
        {
            _sleep[step] = touched;
        }

        for (var i = 0; i < enabled.Length; i++)
        {
            if (enabled[i].Id == _node.Chosen)
            {
                return i;
            }
        }

        throw Invariant.Unreachable("The same choices led to different steps.");
    }

    public void Taken(Step step, IReadOnlyList<Footprint> touched)
    {
        Footprint[] footprints = [.. touched];
        if (reduces && _sleep.ContainsKey(step.Id))
        {
            throw new RedundantException();
        }

        _steps.Add(new TakenStep(step, footprints, _node));
        _node = null;
        _waking.Clear();
        foreach (var (asleep, others) in _sleep)
        {
            if (TakenStep.Conflict(footprints, others))
            {
                _waking.Add(asleep);
            }
        }

        _waking.ForEach(id => _sleep.Remove(id));
    }

    public void Left(Step step)
    {
        if (!_sleep.ContainsKey(step.Id))
        {
            // It might have touched anything in its process. When it is tried first, it shows what it really touches.
            Footprint[] anything =
                [new(step.Lane.Process.Resource, Writes: true), new(step.Lane.Resource, Writes: true)];
            _left.Add((_steps.Count, new TakenStep(step, anything, Node: null)));
        }
    }

    private Node NewNode(ReadOnlySpan<Step> enabled)
    {
        var steps = new List<StepId>();
        foreach (var step in enabled)
        {
            steps.Add(step.Id);
        }

        var node = new Node(steps, reduces ? new Dictionary<StepId, Footprint[]>(_sleep) : []);
        if (!reduces)
        {
            node.Backtrack.UnionWith(steps);
        }

        foreach (var step in steps)
        {
            if (!node.Sleep.ContainsKey(step))
            {
                node.Choose(step);
                path.Add(node);
                return node;
            }
        }

        throw new RedundantException();
    }
}

/// <summary>
/// Thrown when all next steps have been tried at an equivalent point, so that the execution need not be finished.
/// </summary>
internal sealed class RedundantException() : Exception("This execution is equivalent to another execution.");
