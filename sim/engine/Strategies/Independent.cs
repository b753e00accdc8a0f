namespace Vigil.Sim.Engine;

/// <summary>A strategy that learns nothing: the seed alone determines each execution.</summary>
internal sealed class Independent(Func<ulong, IChooser> make) : ISearch
{
    public int EndedBefore(int place) => 0;

    public IChooser Begin(ulong seed) => make(seed);
}
