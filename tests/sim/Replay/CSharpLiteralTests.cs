using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Replay;

/// <summary>The settings in a report or in a generated test are valid C#.</summary>
public sealed class CSharpLiteralTests
{
    [Fact]
    public void Flags_are_joined_by_the_or_operator() => Assert.Equal(
        "new WorldOptions() { Tuning = Tuning.CorruptCheck | Tuning.SnapshotCount }",
        CSharpLiteral.Write(new WorldOptions { Tuning = Tuning.CorruptCheck | Tuning.SnapshotCount }, indent: 0));
}
