namespace Vigil.Core;

/// <summary>Receives the pairs of a range while the range is read, so that they are never all in memory.</summary>
internal interface IPairSink
{
    /// <summary>Drops all pairs, because the read begins or begins again.</summary>
    void Reset();

    /// <summary>Receives the next pair of the result, outside the store's lock.</summary>
    void Add(PairView pair);
}
