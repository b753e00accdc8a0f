using Vigil.Model;

namespace Vigil.Properties.Sequential;

/// <summary>A revision relative to the retained history, so that it keeps its meaning while a case shrinks.</summary>
/// <param name="Percent">The position, from 0 for the compacted revision to 100 for the current revision.</param>
/// <param name="Offset">The number of revisions to add.</param>
internal readonly record struct RelativeRevision(int Percent, int Offset)
{
    public long In(State state)
    {
        var retained = state.Revision - state.CompactRevision;
        return Math.Max(1, state.CompactRevision + (retained * Percent / 100) + Offset);
    }

    public override string ToString() => Percent switch
    {
        0 => "compacted",
        100 => "current",
        _ => $"{Percent}% of history",
    } + $"{Offset: + 0; - 0;''}";
}
