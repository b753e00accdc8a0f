namespace Vigil.Sim.Engine;

/// <summary>The work of all lanes of one name in an execution, including their descendants' work.</summary>
/// <param name="lanes">The number of lanes with that name. At least 1.</param>
internal sealed class LaneWork(int lanes)
{
    private readonly Dictionary<int, long> _touches = [];
    private long _steps;

    /// <summary>Adds the work of one of them, or of a descendant.</summary>
    /// <param name="touches">How often it touched each object.</param>
    /// <param name="own">The object that it touches in each of its steps.</param>
    public void Add(IReadOnlyDictionary<int, int> touches, int own)
    {
        _steps += touches.GetValueOrDefault(own);
        foreach (var (resource, count) in touches)
        {
            _touches[resource] = _touches.GetValueOrDefault(resource) + count;
        }
    }

    /// <summary>
    /// The average number of steps per lane that touched <paramref name="resource"/>, or of all steps when that is
    /// null.
    /// </summary>
    public double Average(int? resource) =>
        (double)(resource is { } one ? _touches.GetValueOrDefault(one) : _steps) / lanes;
}
