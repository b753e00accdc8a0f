using System.Globalization;
using System.Reflection;
using Vigil.Sim.Harness;
using Xunit.Sdk;

namespace Vigil.Tests.Support;

/// <summary>Tells <c>vigil-sim score</c> which mutants each test reaches. Does nothing in any other run.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class RecordsReachAttribute : BeforeAfterTestAttribute
{
    private static readonly string? Log = Environment.GetEnvironmentVariable("VIGIL_SCORE_REACH");

    private static readonly bool[] Reached = new bool[
        1 + int.Parse(Environment.GetEnvironmentVariable("VIGIL_SCORE_LAST") ?? "0", CultureInfo.InvariantCulture)];

    /// <inheritdoc/>
    public override void Before(MethodInfo methodUnderTest)
    {
        if (Log is not null && MutantSwitch.Find() is { } mutants)
        {
            Array.Clear(Reached);
            mutants.Reached = Reached;
        }
    }

    /// <inheritdoc/>
    public override void After(MethodInfo methodUnderTest)
    {
        if (Log is not null)
        {
            var ids = string.Join(' ', Enumerable.Range(0, Reached.Length).Where(static id => Reached[id]));
            File.AppendAllText(Log, $"{methodUnderTest.ReflectedType}.{methodUnderTest.Name} {ids}\n");
        }
    }
}
