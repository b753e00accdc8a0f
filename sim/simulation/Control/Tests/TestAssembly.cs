using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>The tests of an assembly that was built for xunit and knows nothing of the simulation.</summary>
internal sealed class TestAssembly
{
    private const string Fact = "Xunit.FactAttribute";

    private const BindingFlags Any =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly Assembly _assembly;

    private TestAssembly(Assembly assembly) => _assembly = assembly;

    /// <summary>All tests that are not skipped, ordered by name, with the arguments of theories.</summary>
    public IReadOnlyList<TestCase> List() =>
    [
        .. Types()
            .SelectMany(static type => type.GetMethods().SelectMany(method => CasesOf(type, method)))
            .OrderBy(static test => test.Name, StringComparer.Ordinal),
    ];

    /// <summary>Loads an assembly with its dependencies.</summary>
    /// <param name="path">The path of the assembly.</param>
    /// <param name="findsRaces">
    /// True to instrument it, and the other projects that it was built with, to find data races.
    /// </param>
    /// <param name="racesIn">The package assemblies to instrument too.</param>
    /// <param name="resetsStatics">True if it is loaded for a single execution.</param>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="BadImageFormatException">The file is not an assembly.</exception>
    public static TestAssembly Load(
        string path, bool findsRaces, IReadOnlyList<string> racesIn, bool resetsStatics = false)
    {
        var context = new TestLoadContext(path, findsRaces, racesIn, resetsStatics);
        var assembly = context.LoadTests();
        context.EnterContextualReflection();
        return new TestAssembly(assembly);
    }

    /// <summary>Finds a test, a row of a theory, or any other method without parameters.</summary>
    /// <exception cref="MissingMethodException">There is no such method.</exception>
    public TestCase Find(string name)
    {
        // F# names may contain dots and brackets, so names are not parsed.
        var methods = Types(withAll: true)
            .Where(type => name.StartsWith($"{type.FullName}.", StringComparison.Ordinal))
            .SelectMany(type => type.GetMethods(Any).Select(method => (Type: type, Method: method)))
            .Where(one => name.StartsWith($"{one.Type.FullName}.{one.Method.Name}", StringComparison.Ordinal))
            .ToList();
        var found = methods.Where(static one => one.Method.GetParameters().Length == 0)
            .Select(static one => new TestCase(one.Type, one.Method, []))
            .Concat(methods.SelectMany(static one => CasesOf(one.Type, one.Method)))
            .FirstOrDefault(test => test.Name == name)
                ?? throw new MissingMethodException(
                    $"{name} is not in {_assembly.GetName().Name}, or its theory's rows differ between processes.");
        return found with { Fixtures = Fixtures.Of(found.Type) };
    }

    /// <summary>
    /// The types whose dependencies can be loaded, as in xunit. Without <paramref name="withAll"/>, only those that
    /// can have tests.
    /// </summary>
    private IEnumerable<Type> Types(bool withAll = false)
    {
        Type?[] types;
        try
        {
            types = _assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException failure)
        {
            types = failure.Types;
        }

        return types.OfType<Type>()
            .Where(type => !type.ContainsGenericParameters && (withAll || !type.IsAbstract || type.IsSealed));
    }

    private static IReadOnlyList<TestCase> CasesOf(Type type, MethodInfo method)
    {
        var attributes = method.GetCustomAttributes().Where(static one => !IsSkipped(one)).ToList();
        var data = attributes.FindAll(static one => IsA(one, TheoryRows.Attributes));
        return !attributes.Exists(static one => IsA(one, [Fact])) ? []
            : method.GetParameters().Length == 0 ? [new TestCase(type, method, [])]
            : data.Count == 0 ? []
            : TheoryRows.TestsOf(type, method, data);
    }

    private static bool IsSkipped(Attribute attribute) =>
        attribute.GetType().GetProperty("Skip")?.GetValue(attribute) is not null;

    /// <summary>Compares by name, because each test assembly brings its own xunit.</summary>
    private static bool IsA(Attribute attribute, IReadOnlyList<string> names)
    {
        for (var type = attribute.GetType(); type is not null; type = type.BaseType)
        {
            if (names.Contains(type.FullName))
            {
                return true;
            }
        }

        return false;
    }
}
