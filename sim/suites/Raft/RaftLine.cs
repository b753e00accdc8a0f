using System.Runtime.CompilerServices;

namespace Vigil.Sim.Suites;

/// <summary>A line of a trace that is only formatted if the trace is recorded.</summary>
[InterpolatedStringHandler]
internal ref struct RaftLine
{
    private DefaultInterpolatedStringHandler _text;

    public RaftLine(int literalLength, int formattedCount, RaftCluster cluster, out bool isWanted)
    {
        isWanted = cluster.Scope.KeepsTrace;
        _text = isWanted ? new DefaultInterpolatedStringHandler(literalLength, formattedCount) : default;
    }

    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public string ToStringAndClear() => _text.ToStringAndClear();
}
