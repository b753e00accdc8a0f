using System.Text.Json;
using System.Xml.Linq;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>The search has the tests of <c>dotnet test</c>, and the same verdicts where no schedule matters.</summary>
[Trait("Category", "Slow")]
public sealed class VerdictTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-verdicts-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [Trait("Category", "Long")]
    public void Each_test_has_the_verdict_of_its_framework()
    {
        var assembly = TestAssembly.PathOf("Vigil.Fixtures.Verdicts");
        var settings = Path.Combine(Repository.Root, "tests/fixtures/verdicts/verdicts.runsettings");
        Run("test", assembly, "--settings", settings, "--logger", "trx;LogFileName=r.trx", "--results-directory", ".");
        var results = XDocument.Load(Path.Combine(_folder.FullName, "r.trx")).Descendants()
            .ToLookup(static one => one.Name.LocalName);
        var names = results["UnitTest"].ToDictionary(
            static test => (string)test.Attribute("id")!,
            static test => test.Elements().Where(static one => one.Name.LocalName == "TestMethod")
                .Select(static one => NameOf($"{one.Attribute("className")?.Value}", $"{one.Attribute("name")?.Value}"))
                .Single());
        var expected = results["UnitTestResult"]
            .Select(one => $"{names[(string)one.Attribute("testId")!]} {(string?)one.Attribute("outcome")}")
            .Where(static one => !one.EndsWith("NotExecuted", StringComparison.Ordinal)).Order().ToList();

        string[] options = ["--settings", settings, "--no-escalation", "-n", "2", "--output", "json"];
        var found = Run([SimProcessRun.Assembly, "run", assembly, .. options])
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonElement.Parse(line))
            .ToLookup(static one => one.GetProperty("outcome").GetString());
        Assert.Equal((15, 4), (expected.Count, found["passed"].Count()));
        Assert.Equal(
            expected,
            found["passed"].Select(static one => $"{NameOf(one)} Passed")
                .Concat(found["broken"].Select(static one => $"{NameOf(one)} Failed")).Order());
        Assert.Equal("MSTestTests.Other_platform", NameOf(Assert.Single(found["notSearched"])));
    }

    private static string NameOf(JsonElement result) =>
        $"{result.GetProperty("test").GetString()}".Split('(')[0].Split('.') is [.., var type, var method]
            ? NameOf(type, method)
            : "";

    /// <summary>Frameworks differ in how they write arguments.</summary>
    private static string NameOf(string type, string method) =>
        $"{type.Split('<', '(')[0].Split('.')[^1]}.{method.Split('(', ' ')[0]}";

    private string Run(params string[] arguments) =>
        Programs.Of("dotnet", arguments).WithWorkingDirectory(_folder.FullName).Run().Output;
}
