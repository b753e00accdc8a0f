using System.Reflection;
using Xunit.Sdk;

namespace Vigil.Tests.Support;

/// <summary>Makes the name of the running test available to the code that reports its failure.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class RunningTestAttribute : BeforeAfterTestAttribute
{
    private static readonly AsyncLocal<string?> Running = new();

    /// <summary>The full name of the running test.</summary>
    public static string Name =>
        Running.Value ?? throw new InvalidOperationException("The test's assembly needs the attribute [RunningTest].");

    public override void Before(MethodInfo methodUnderTest) =>
        Running.Value = $"{methodUnderTest.ReflectedType}.{methodUnderTest.Name}";
}
