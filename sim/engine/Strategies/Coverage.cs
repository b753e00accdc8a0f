namespace Vigil.Sim.Engine;

/// <summary>
/// The behavior seen so far: for each object, every sequence of three lanes, by name, that touched it one after
/// another.
/// </summary>
/// <remarks>
/// Objects have no names that stay the same across executions. They are identified by the lane that touched them
/// first, and the number of objects that this lane had touched first until then.
/// </remarks>
internal sealed class Coverage
{
    private readonly HashSet<(string Owner, int Count, string Before, string Last, string Now)> _seen = [];

    /// <summary>The number of different sequences.</summary>
    public int Count => _seen.Count;

    /// <summary>Observes one execution.</summary>
    public Observed Observe(IChooser inner) => new(this, inner);

    /// <summary>Forwards every choice, and records which lanes touch what, in which order.</summary>
    internal sealed class Observed(Coverage coverage, IChooser inner) : IChooser
    {
        private readonly Dictionary<int, (string Owner, int Count, string Last, string Before)> _last = [];
        private readonly Dictionary<string, int> _owned = new(StringComparer.Ordinal);

        /// <summary>The number of sequences that were new.</summary>
        public int New { get; private set; }

        public int Choose(ChoiceKind kind, string site, int bound) => inner.Choose(kind, site, bound);

        public int ChooseStep(ReadOnlySpan<Step> enabled) => inner.ChooseStep(enabled);

        public void Taken(Step step, IReadOnlyList<Footprint> touched)
        {
            inner.Taken(step, touched);
            for (var i = 0; i < touched.Count; i++)
            {
                var name = step.Lane.Name;
                if (!_last.TryGetValue(touched[i].Resource, out var trail))
                {
                    trail = (name, _owned[name] = _owned.GetValueOrDefault(name) + 1, "", "");
                }

                New += coverage._seen.Add((trail.Owner, trail.Count, trail.Before, trail.Last, name)) ? 1 : 0;
                _last[touched[i].Resource] = (trail.Owner, trail.Count, name, trail.Last);
            }
        }
    }
}
