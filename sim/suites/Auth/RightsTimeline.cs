namespace Vigil.Sim.Suites;

/// <summary>
/// Tracks which permissions may have applied at which time: each change takes effect at some moment between its
/// request and its response.
/// </summary>
/// <param name="now">Returns the current step of the execution.</param>
/// <param name="first">The initial permissions.</param>
internal sealed class RightsTimeline(Func<long> now, AuthRights first)
{
    private readonly List<Phase> _phases = [new Phase(first, 0, 0)];

    /// <summary>The permissions once the last change is in force.</summary>
    public AuthRights Newest => _phases[^1].Rights;

    /// <summary>
    /// The number of requests that may have ended the lease, including those that may still take effect.
    /// </summary>
    public int LeaseEnds { get; set; }

    /// <summary>Records that a change is requested. There is only one at a time.</summary>
    public void Begin(AuthRights next) => _phases.Add(new Phase(next, now(), long.MaxValue));

    /// <summary>Records that the change was acknowledged and is therefore in force.</summary>
    public void End() => _phases[^1] = _phases[^1] with { SurelyFrom = now() };

    /// <summary>Records that all members have caught up, so that no older permissions apply any more.</summary>
    public void Settle() => _phases.RemoveRange(0, _phases.Count - 1);

    /// <summary>
    /// All permissions that a member may consider current if it has not heard from the others for a while.
    /// </summary>
    public IEnumerable<AuthRights> Known => _phases.Select(phase => phase.Rights);

    /// <summary>All permissions that may have applied at some moment between two steps.</summary>
    public IEnumerable<AuthRights> Between(long begin, long end)
    {
        for (var i = 0; i < _phases.Count; i++)
        {
            var overBy = i + 1 < _phases.Count ? _phases[i + 1].SurelyFrom : long.MaxValue;
            if (_phases[i].MaybeFrom <= end && overBy >= begin)
            {
                yield return _phases[i].Rights;
            }
        }
    }

    private readonly record struct Phase(AuthRights Rights, long MaybeFrom, long SurelyFrom);
}
