using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>Collects the situations of a search. Thread-safe.</summary>
internal sealed class ReachedSituations : IConstant
{
    private int _all;

    /// <summary>The situations so far.</summary>
    public Situations All => (Situations)Volatile.Read(ref _all);

    /// <summary>Adds situations.</summary>
    public void Add(Situations situations)
    {
        if ((situations & ~All) != Situations.None)
        {
            Interlocked.Or(ref _all, (int)situations);
        }
    }
}
