using Vigil.Seams;

namespace Vigil.Properties.Threads;

/// <summary>Always draws 0, so that concurrent grants choose the same lease ID.</summary>
internal sealed class ConstantEntropy : IEntropy
{
    public int Next(string site, int bound) => 0;
}
