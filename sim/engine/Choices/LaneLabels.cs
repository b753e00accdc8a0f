namespace Vigil.Sim.Engine;

/// <summary>
/// Labels lanes such that another build can match them: by name, and by number among lanes of the same name.
/// </summary>
internal sealed class LaneLabels
{
    private readonly Dictionary<Lane, string> _labels = [];
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);

    /// <summary>The label of a lane. Lanes of the same name are numbered in the order of their first use.</summary>
    public string Of(Lane lane)
    {
        if (!_labels.TryGetValue(lane, out var label))
        {
            var name = lane.ToString();
            var count = _counts[name] = _counts.GetValueOrDefault(name) + 1;
            label = count == 1 ? name : $"{name} ({count})";
            _labels.Add(lane, label);
        }

        return label;
    }

    /// <summary>
    /// The label of an enabled step: its lane's, and the number of that lane's steps that were enabled before it, if
    /// any.
    /// </summary>
    public string Of(ReadOnlySpan<Step> enabled, int place)
    {
        var lane = enabled[place].Lane;
        var earlier = 0;
        for (var i = 0; i < place; i++)
        {
            earlier += enabled[i].Lane == lane ? 1 : 0;
        }

        return earlier == 0 ? Of(lane) : $"{Of(lane)} past {earlier}";
    }

    /// <summary>Labels the lanes of all enabled steps, so that recorder and replay number them alike.</summary>
    public void See(ReadOnlySpan<Step> enabled)
    {
        foreach (var step in enabled)
        {
            Of(step.Lane);
        }
    }
}
