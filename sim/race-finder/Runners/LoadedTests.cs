using System.Globalization;
using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>The tests of an assembly that knows nothing of the simulation, by names that every process knows.</summary>
internal sealed class LoadedTests
{
    /// <summary>Selects the methods that may be tests.</summary>
    public const BindingFlags Any = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic | BindingFlags.FlattenHierarchy;

    /// <summary>A longer argument is cut in a name, and a longer array ends there.</summary>
    private const int MaxArgumentLength = 1000;

    private readonly Assembly _assembly;
    private readonly List<Type> _types;
    private readonly List<ITestRunner> _runners = [];

    /// <summary>Loads an assembly with its dependencies.</summary>
    /// <param name="context">Loads it.</param>
    /// <param name="parameters">The parameters of the run settings.</param>
    public LoadedTests(TestLoadContext context, Dictionary<string, string> parameters)
    {
        _assembly = context.LoadTests();
        context.EnterContextualReflection();
        Type?[] types;
        try
        {
            types = _assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException failure)
        {
            // The frameworks also leave out the types whose dependencies can't be loaded.
            types = failure.Types;
        }

        _types = [.. types.OfType<Type>()];
        if (context.Find("xunit.execution.dotnet") is { } execution && context.Find("xunit.abstractions") is { } shared)
        {
            _runners.Add(new Xunit2Runner(_assembly, shared, execution));
        }

        if (context.Find("xunit.v3.core") is { } core && context.Find("xunit.v3.common") is { } common)
        {
            _runners.Add(new Xunit3Runner(_assembly, common, core));
        }

        if (context.Find("nunit.framework") is { } nunit)
        {
            _runners.Add(new NUnitRunner(_assembly, nunit, parameters));
        }

        const string Platform = "Microsoft.VisualStudio.TestPlatform";
        if ((context.Find("MSTest.TestAdapter") ?? context.Find($"{Platform}.MSTest.TestAdapter")) is { } adapter
            && (context.Find("MSTest.TestFramework") ?? context.Find($"{Platform}.TestFramework")) is not null
            && context.Find($"{Platform}.ObjectModel") is { } model)
        {
            _runners.Add(new MSTestRunner(_assembly, context.TestsPath, adapter, model, parameters));
        }

        _runners.Add(new OwnRunner(_types, parameters, findsMSTest: !_runners.OfType<MSTestRunner>().Any()));
    }

    /// <summary>All tests that are not skipped, ordered by name.</summary>
    public IEnumerable<(string Name, TestCase Test)> List() =>
        Discover(type: null).OrderBy(static one => one.Name, StringComparer.Ordinal);

    /// <summary>
    /// Finds a test by its name, or any other method without parameters. A row that is no test of its own stands for
    /// all rows of its theory.
    /// </summary>
    /// <exception cref="MissingMethodException">There is no such method.</exception>
    public TestCase Find(string name)
    {
        name = OnOneLine(name);

        // F# names may contain dots and brackets, so names are not parsed.
        foreach (var type in _types.Where(type => name.StartsWith($"{NameOf(type)}.", StringComparison.Ordinal)))
        {
            var all = Discover(type);
            if (all.FindIndex(one => one.Name == name) is var place and >= 0)
            {
                // A test may change its data, so each execution has its own.
                var test = all[place].Test;
                return test.Arguments.All(static one => one is null or IConvertible or Type or ValueType)
                    ? test
                    : test with { RunAsync = () => (Cases(type).ElementAtOrDefault(place) ?? test).RunAsync() };
            }

            if (all.FindAll(one => name.StartsWith($"{NameOf(one.Test)}(", StringComparison.Ordinal)) is [_, ..] rows)
            {
                return rows[0].Test with { RunAsync = () => RunAllAsync(rows.Select(static row => row.Test)) };
            }

            if (Array.Find(type.GetMethods(Any), one => name == $"{NameOf(type)}.{one.Name}"
                && (one.GetParameters().Length == 0 || TestCase.TakesWorld(one))) is { } method)
            {
                return _runners.Where(runner => runner is OwnRunner || !TestCase.TakesWorld(method))
                    .Select(runner => runner.Adopt(type, method)).OfType<TestCase>().First();
            }
        }

        throw new MissingMethodException($"{name} is not in {_assembly.GetName().Name}.");
    }

    /// <summary>Escapes the line breaks in a test's name. Schedules of earlier releases have them unescaped.</summary>
    public static string OnOneLine(string name) =>
        name.Replace("\r", "\\r", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);

    /// <summary>The name of a class in the names of its tests. It has no type arguments.</summary>
    public static string NameOf(Type type) => $"{type.FullName}".Split('`')[0];

    private static async Task RunAllAsync(IEnumerable<TestCase> tests)
    {
        foreach (var test in tests)
        {
            await test.RunAsync();
        }
    }

    private static string NameOf(TestCase test) => $"{NameOf(test.Type)}.{test.Method.Name}";

    private static string RowOf(TestCase test) =>
        test.Arguments.Count == 0 || TestCase.TakesWorld(test.Method)
            ? ""
            : OnOneLine($"({string.Join(", ", test.Arguments.Select(Describe))})");

    private static string Describe(object? argument) => argument switch
    {
        null => "null",
        Array list => $"[{string.Join(", ", list.Cast<object?>().Take(MaxArgumentLength).Select(Describe))}]",
        // To the tick, because rows may differ by less than a second.
        DateTime or DateTimeOffset => ((IFormattable)argument).ToString("O", CultureInfo.InvariantCulture),
        _ => string.Concat($"{Convert.ToString(argument, CultureInfo.InvariantCulture)}".EnumerateRunes()
            .Take(MaxArgumentLength)),
    };

    private List<TestCase> Cases(Type? type) => [.. _runners.SelectMany(runner => runner.Discover(type))];

    private List<(string Name, TestCase Test)> Discover(Type? type)
    {
        // Random or counted values differ the next time. A row that has them is identified only by its position.
        var cases = Cases(type);
        var again = (cases.Exists(static one => one.Arguments.Count > 0) ? Cases(type) : cases).ToLookup(NameOf, RowOf);
        Dictionary<string, int> places = [], seen = [];
        return cases.ConvertAll(test =>
        {
            var (method, row) = (NameOf(test), RowOf(test));
            var place = places[method] = places.GetValueOrDefault(method) + 1;
            var name = method + (row == again[method].ElementAtOrDefault(place - 1) ? row : $"(row {place})");
            var count = seen[name] = seen.GetValueOrDefault(name) + 1;
            return (count == 1 ? name : $"{name} #{count}", test);
        });
    }
}
