using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>
/// The C# test generated for a failure compiles, fails as long as the bug exists, and passes once it is fixed.
/// </summary>
[Trait("Category", "Long")]
public sealed class TestCodeTests
{
    [Theory]
    [InlineData("DropWhenBlocked")]
    [InlineData("ResumeFromNow")]
    [InlineData("TrustWallClock")]
    [InlineData("SnapshotLimited")]
    public void A_generated_test_fails_until_the_bug_is_fixed(string mutant)
    {
        var result = SuiteSearch.Of(Explained.OnServer(mutant), 1000).Run();
        Assert.NotNull(result.Failure);
        var schedule = Schedule.Of(result.Failure, result.Seed, nameof(Strategy.Random));
        var failure = Assert.Throws<TargetInvocationException>(() => Run(TestCode.Write(schedule)));
        Assert.Contains($"BROKEN    {schedule.Law}", failure.InnerException?.Message, StringComparison.Ordinal);
        Run(TestCode.Write(schedule with { Mutant = "" }));
    }

    private static void Run(string code)
    {
        // The implicit usings of a project.
        const string Usings = "global using System; global using System.Collections.Generic; global using System.Linq;";
        // Such a test belongs in one of this repository's test projects, which have access to the simulator's
        // internals.
        var compilation = CSharpCompilation.Create(
            "Vigil.Scenarios",
            [CSharpSyntaxTree.ParseText(code), CSharpSyntaxTree.ParseText(Usings)],
            [
                .. AppDomain.CurrentDomain.GetAssemblies()
                    .Where(assembly => assembly is { IsDynamic: false, Location.Length: > 0 })
                    .Select(assembly => MetadataReference.CreateFromFile(assembly.Location)),
            ],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        using var image = new MemoryStream();
        var emitted = compilation.Emit(image);
        Assert.True(emitted.Success, string.Join('\n', emitted.Diagnostics) + "\n" + code);
        var type = Assembly.Load(image.ToArray()).GetExportedTypes().Single();
        type.GetMethods().Single(method => method.GetCustomAttribute<FactAttribute>() is not null)
            .Invoke(Activator.CreateInstance(type), null);
    }
}
