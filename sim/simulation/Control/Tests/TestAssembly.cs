using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>The tests of an assembly that knows nothing of the simulation.</summary>
internal sealed class TestAssembly
{
    /// <summary>Selects the methods that may be tests.</summary>
    public const BindingFlags Any = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic | BindingFlags.FlattenHierarchy;

    private readonly Assembly _assembly;
    private readonly List<Type> _types;

    /// <summary>Loads an assembly with its dependencies.</summary>
    public TestAssembly(TestLoadContext context)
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

        _types = [.. types.OfType<Type>().Where(static type => !type.ContainsGenericParameters)];
    }

    /// <summary>All tests that are not skipped, ordered by name, with the arguments of theories.</summary>
    public IReadOnlyList<TestCase> List() =>
    [
        .. _types.Where(static type => !type.IsAbstract || type.IsSealed)
            .SelectMany(static type => type.GetMethods(Any).SelectMany(method => CasesOf(type, method)))
            .OrderBy(static test => test.Name, StringComparer.Ordinal),
    ];

    /// <summary>Finds a test, a row of a theory, or any other method without parameters.</summary>
    /// <exception cref="MissingMethodException">There is no such method.</exception>
    public TestRunner Find(string name)
    {
        // F# names may contain dots and brackets, so names are not parsed.
        var methods = _types
            .Where(type => name.StartsWith($"{type.FullName}.", StringComparison.Ordinal))
            .SelectMany(type => type.GetMethods(Any).Select(method => new TestCase(type, method)))
            .Where(test => name.StartsWith(test.Name, StringComparison.Ordinal))
            .ToList();
        var found = methods.SelectMany(static test => CasesOf(test.Type, test.Method))
            .Concat(methods.Where(static test => test.Method.GetParameters().Length == 0))
            .FirstOrDefault(test => test.Name == name)
                ?? throw new MissingMethodException(
                    $"{name} is not in {_assembly.GetName().Name}, or its theory's rows differ between processes.");
        return new TestRunner(found, _types);
    }

    /// <summary>xunit runs any method of a public class; the others run the public methods of any class.</summary>
    private static IReadOnlyList<TestCase> CasesOf(Type type, MethodInfo method) =>
        TestFrameworks.Find(method, Role.Test) is { } test
        && (test.IsA("Xunit.FactAttribute") ? type.IsVisible && !TestFrameworks.IsSkipped(test, type) : method.IsPublic)
        && (TestFrameworks.Find(method, Role.Skip) ?? TestFrameworks.Find(type, Role.Skip)) is null
            ? TheoryRows.TestsOf(type, method)
            : [];
}
