using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;
using static Vigil.Sim.RaceFinder.KnownAttributes;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Finds the tests of TUnit, whose engine is a whole program, and of MSTest without its adapter; runs plain methods.
/// A test with an attribute that is not among the <see cref="KnownAttributes"/> is not searched.
/// </summary>
/// <param name="types">All types of the test assembly.</param>
/// <param name="parameters">The parameters of the run settings.</param>
/// <param name="findsMSTest">False if MSTest finds its tests itself.</param>
internal sealed class OwnRunner(IReadOnlyList<Type> types, Dictionary<string, string> parameters, bool findsMSTest)
    : ITestRunner
{
    /// <inheritdoc/>
    public IReadOnlyList<TestCase> Discover(Type? type) =>
    [
        .. from one in type is null ? types : [type]
           where !one.ContainsGenericParameters && (!one.IsAbstract || one.IsSealed) && Find(one, Role.Skip) is null
           from method in one.GetMethods(LoadedTests.Any)
           where method.IsPublic && Find(method, Role.Skip) is null && method.GetCustomAttributes().Any(
               its => its.IsA($"{TUnit}TestAttribute") || (findsMSTest && its.IsA($"{MSTest}TestMethodAttribute")))
           from test in CasesOf(one, method)
           select test,
    ];

    /// <inheritdoc/>
    public TestCase Adopt(Type type, MethodInfo method) => type.ContainsGenericParameters
        ? new TestCase(type, method, static () => Task.FromException(TestFrameworks.Needs("type arguments")))
        : CaseOf(type, method, []);

    /// <summary>The categories of a test.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> TraitsOf(Type type, MethodInfo method) =>
    [
        .. from attribute in type.GetCustomAttributes().Concat(method.GetCustomAttributes())
           from category in attribute.Get("TestCategories").Items().Append(attribute.Get("Category"))
           where category is string
           select KeyValuePair.Create("Category", $"{category}"),
    ];

    private static bool IsSkipped(object row) =>
        row.Get("IgnoreMessage") is string { Length: > 0 } || row.Get("Skip") is string;

    private static IEnumerable<object?[]> RowsOf(Attribute source, Type type, MethodInfo method)
    {
        var rows = source.IsA($"{TUnit}ArgumentsAttribute") ? new[] { source.Get("Values") as object?[] ?? [null] }
            : source.IsA($"{TUnit}MatrixDataSourceAttribute") ? MatrixRows.Of(method)
            : source.IsA($"{MSTest}ITestDataSource") ? (IEnumerable)source.Call("GetData", method)
            : source.Get("MethodNameProvidingDataSource") is string name
                && (source.Get("ClassProvidingDataSource") as Type ?? type).GetMethod(name) is { IsStatic: true } get
                && get.Invoke(null, BindingFlags.DoNotWrapExceptions, null, source.Get("Arguments") as object?[], null)
                    is IEnumerable all and not string ? all
            : throw TestFrameworks.Needs(source);
        var count = method.GetParameters().Length;
        return rows.Cast<object?>().Select(static row => row is Delegate create ? create.DynamicInvoke() : row)
            .Select(static row => row as object?[] ?? [row])
            .Where(static row => row is not [{ } one] || !one.IsA($"{MSTest}TestDataRow`1") || !IsSkipped(one))
            .Select(static row => row is [{ } one] && one.IsA($"{MSTest}TestDataRow`1") ? [one.Get("Value")] : row)
            .Select(row => row is [ITuple tuple] && count > 1
                ? [.. Enumerable.Range(0, tuple.Length).Select(i => tuple[i])]
                : row);
    }

    /// <summary>A test for each row; a single one that fails if the rows can't be created.</summary>
    private List<TestCase> CasesOf(Type type, MethodInfo method)
    {
        try
        {
            return method.GetCustomAttributes().Where(static one => RoleOf(one) == Role.Data).ToList() is [_, ..] data
                ? [.. data.Where(static source => !IsSkipped(source)).SelectMany(source => RowsOf(source, type, method))
                    .Select(row => CaseOf(type, method, row))]
                : [CaseOf(type, method, [])];
        }
        catch (Exception failure)
        {
            return [new TestCase(type, method, () => Task.FromException(failure.GetBaseException()))];
        }
    }

    private TestCase CaseOf(Type type, MethodInfo method, object?[] row)
    {
        var run = new Lazy<OwnRun>(() => new OwnRun(type, method, types, parameters), isThreadSafe: false);
        row = TestCase.TakesWorld(method) ? TestCase.Placeholders(method) : row;
        return new TestCase(type, method, () => run.Value.RunAsync(row))
        {
            Arguments = row,
            IgnoredRetry = Find(method, Role.Retry) ?? Find(type, Role.Retry),
            Traits = TraitsOf(type, method),
        };
    }
}
