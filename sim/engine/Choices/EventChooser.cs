namespace Vigil.Sim.Engine;

/// <summary>
/// Replays a recorded order of events in a build that makes other choices: always runs the enabled event that comes
/// first in the recording.
/// </summary>
/// <remarks>
/// A lane may have more or fewer steps than in the recording. Recorded events that no longer occur are skipped; new
/// events wait until no recorded one is enabled. All other choices are repeated site by site.
/// </remarks>
internal sealed class EventChooser : IChooser
{
    /// <summary>How far past the first missing event to look for a possible one.</summary>
    private const int Window = 128;

    private readonly EventOrder _order;
    private readonly bool[] _isDone;
    private readonly LaneLabels _lanes = new();
    private readonly Dictionary<string, int> _places = new(StringComparer.Ordinal);
    private readonly Dictionary<(ChoiceKind Kind, string Site), Queue<int>> _answers = [];
    private readonly RandomWalk? _deviation;
    private string? _chosen;
    private int _first;

    /// <summary>Follows an order.</summary>
    /// <param name="order">The recorded events.</param>
    /// <param name="choices">The recorded choices.</param>
    /// <param name="deviation">Makes occasional random deviations from the order; null for none.</param>
    public EventChooser(EventOrder order, IEnumerable<Choice> choices, RandomWalk? deviation)
    {
        _order = order;
        _deviation = deviation;
        _isDone = new bool[order.Steps.Count];
        for (var i = 0; i < order.Labels.Count; i++)
        {
            _places.Add(order.Labels[i], i);
        }

        foreach (var choice in choices)
        {
            if (choice is not { Kind: ChoiceKind.Step, Site: "step" })
            {
                if (!_answers.TryGetValue((choice.Kind, choice.Site), out var queue))
                {
                    _answers.Add((choice.Kind, choice.Site), queue = new Queue<int>());
                }

                queue.Enqueue(choice.Value);
            }
        }
    }

    public int Choose(ChoiceKind kind, string site, int bound) =>
        _answers.TryGetValue((kind, site), out var answers) && answers.TryDequeue(out var answer)
            ? Math.Min(answer, bound - 1)
            : 0;

    public int ChooseStep(ReadOnlySpan<Step> enabled)
    {
        _lanes.See(enabled);
        if (_deviation is not null && _deviation.Choose(ChoiceKind.Step, "deviate", 12) == 0)
        {
            var other = _deviation.Choose(ChoiceKind.Step, "step", enabled.Length);
            _chosen = _lanes.Of(enabled, other);
            return other;
        }

        var (best, bestAt) = (0, int.MaxValue);
        for (var i = 0; i < enabled.Length; i++)
        {
            if (NextOf(_lanes.Of(enabled, i)) is { } at && at < bestAt)
            {
                (best, bestAt) = (i, at);
            }
        }

        _chosen = _lanes.Of(enabled, best);
        return best;
    }

    public void Taken(Step step, IReadOnlyList<Footprint> touched)
    {
        if (NextOf(_chosen ?? _lanes.Of(step.Lane)) is { } at)
        {
            _isDone[at] = true;
            _first = Math.Max(_first, at - Window + 1);
        }

        _chosen = null;
        while (_first < _isDone.Length && _isDone[_first])
        {
            _first++;
        }
    }

    /// <summary>The index of the next event with a label; null when there is none nearby.</summary>
    private int? NextOf(string label)
    {
        if (!_places.TryGetValue(label, out var place))
        {
            return null;
        }

        var end = Math.Min(_order.Steps.Count, _first + (2 * Window));
        for (var i = _first; i < end; i++)
        {
            if (!_isDone[i] && _order.Steps[i] == place)
            {
                return i;
            }
        }

        return null;
    }
}
