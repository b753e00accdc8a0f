using System.Reflection;
using System.Xml.Linq;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Lets MSTest find, run and judge tests, through its adapter for <c>dotnet test</c>.</summary>
internal sealed class MSTestRunner : ITestRunner
{
    private readonly Assembly _tests;
    private readonly Assembly _adapter;
    private readonly Assembly _model;
    private readonly string _source;
    private readonly object _context;
    private readonly Lazy<List<TestCase>> _all;

    /// <param name="tests">The test assembly.</param>
    /// <param name="source">Its path as it was built.</param>
    /// <param name="adapter">MSTest's adapter.</param>
    /// <param name="model">The interfaces of the test platform.</param>
    /// <param name="parameters">The parameters of the run settings.</param>
    public MSTestRunner(
        Assembly tests, string source, Assembly adapter, Assembly model, Dictionary<string, string> parameters)
    {
        (_tests, _source, _adapter, _model, _all) = (tests, source, adapter, model, new(FindAll));
        var xml = new XElement(
            "RunSettings",
            new XElement("RunConfiguration", new XElement("DisableParallelization", true)),
            new XElement("TestRunParameters", parameters.Select(static one =>
                new XElement("Parameter", new XAttribute("name", one.Key), new XAttribute("value", one.Value)))))
            .ToString();
        var settings = Proxy.Of(Model("Adapter.IRunSettings"), (_, arguments) => arguments.Length == 0 ? xml : null);
        _context = Proxy.Of(
            Model("Adapter.IRunContext"), (method, _) => method.Name == "get_RunSettings" ? settings : null);
    }

    /// <inheritdoc/>
    /// <remarks>The adapter finds all tests at once, and creates the data of a row anew for each run.</remarks>
    public IReadOnlyList<TestCase> Discover(Type? type) =>
        _all.Value.FindAll(test => type is null || test.Type == type);

    /// <inheritdoc/>
    /// <remarks>MSTest runs only methods that have its attribute.</remarks>
    public TestCase? Adopt(Type type, MethodInfo method) => null;

    private Type Model(string name) => _model.Named($"Microsoft.VisualStudio.TestPlatform.ObjectModel.{name}");

    private object Create(string name) =>
        _adapter.Named($"Microsoft.VisualStudio.TestPlatform.MSTest.TestAdapter.{name}").New();

    private List<TestCase> FindAll()
    {
        List<object> found = [];
        var sink = Proxy.Of(Model("Adapter.ITestCaseDiscoverySink"), (_, arguments) =>
        {
            found.AddRange(arguments.OfType<object>());
            return null;
        });
        Create("MSTestDiscoverer")
            .Call("DiscoverTests", new[] { _source }, _context, Proxy.Of(Model("Logging.IMessageLogger")), sink);
        return [.. found.Select(CaseOf).OfType<TestCase>()];
    }

    /// <summary>Null for a test that is ignored.</summary>
    private TestCase? CaseOf(object test)
    {
        var name = $"{test.Get("FullyQualifiedName")}";
        var type = _tests.Named(name[..name.LastIndexOf('.')]);
        var method = type.GetMethods(LoadedTests.Any).First(one => one.Name == name[(name.LastIndexOf('.') + 1)..]);
        var row = $"{test.Get("DisplayName")}";
        row = row.StartsWith($"{method.Name} (", StringComparison.Ordinal) ? row[(method.Name.Length + 2)..^1] : row;
        return (KnownAttributes.Find(method, Role.Skip) ?? KnownAttributes.Find(type, Role.Skip)) is not null
            ? null
            : new TestCase(type, method, () => Run(test))
            {
                Arguments = method.GetParameters().Length == 0 || row == method.Name ? [] : [row],
                Traits = OwnRunner.TraitsOf(type, method),
            };
    }

    private Task Run(object test)
    {
        List<object> results = [];
        var handle = Proxy.Of(Model("Adapter.IFrameworkHandle"), (method, arguments) =>
        {
            results.AddRange(method.Name == "RecordResult" ? arguments.OfType<object>() : []);
            return null;
        });
        Create("MSTestExecutor").Call("RunTests", Model("TestCase").ArrayOf(test), _context, handle);
        foreach (var message in results.SelectMany(static result => result.Get("Messages").Items()))
        {
            Console.Write(message.Get("Text"));
        }

        return results.Find(static one => $"{one.Get("Outcome")}" == "Failed") is { } failed
            ? throw TestFailedException.Parse($"{failed.Get("ErrorMessage")}", failed.Get("ErrorStackTrace") as string)
            : results.Exists(static one => $"{one.Get("Outcome")}" == "Passed") ? Task.CompletedTask
            : throw TestFrameworks.Skips($"{results.FirstOrDefault()?.Get("ErrorMessage") ?? "It was not run."}");
    }
}
