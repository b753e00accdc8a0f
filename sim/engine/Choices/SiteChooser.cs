namespace Vigil.Sim.Engine;

/// <summary>
/// Repeats the recorded answers of each site in their order, so that more or fewer choices at one site don't shift the
/// answers of the others. Where none is left, it chooses 0.
/// </summary>
internal sealed class SiteChooser(IEnumerable<Choice> recorded) : IChooser
{
    private readonly Dictionary<string, Queue<Choice>> _bySite = recorded.GroupBy(static choice => choice.Site)
        .ToDictionary(static site => site.Key, static site => new Queue<Choice>(site));

    public int Choose(ChoiceKind kind, string site, int bound) =>
        _bySite.TryGetValue(site, out var left) && left.TryDequeue(out var old) ? Math.Min(old.Value, bound - 1) : 0;
}
