using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>An unmodified test.</summary>
/// <param name="Type">Its class.</param>
/// <param name="Method">Its method.</param>
internal sealed record TestCase(Type Type, MethodInfo Method)
{
    /// <summary>Creates the data of its row; each execution has its own, which it may change.</summary>
    public Func<TheoryRow> Data { get; init; } = static () => new TheoryRow([]);

    /// <summary>The arguments of a theory's row in brackets, unique within the theory; empty for a fact.</summary>
    public string Row { get; init; } = "";

    /// <summary>The name of the test as filters know it, with the arguments of a theory.</summary>
    public string Name => $"{Type.FullName}.{Method.Name}{Row}";
}
