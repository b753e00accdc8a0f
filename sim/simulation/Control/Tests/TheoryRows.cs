using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Vigil.Sim.Control.Tests;

/// <summary>The data of one test of a theory.</summary>
/// <param name="Arguments">The arguments, before they are converted to the types of the parameters.</param>
/// <param name="Check">Throws if the result of the test's method is not the expected one; null for any result.</param>
internal sealed record TheoryRow(object?[] Arguments, Action<object?>? Check = null);

/// <summary>Reads the rows of a theory from its attributes.</summary>
internal static class TheoryRows
{
    /// <summary>The interface of TUnit's attributes for data.</summary>
    public const string OfTUnit = $"{TestFrameworks.TUnit}IDataSourceAttribute";

    private const string GetData = "GetData";

    /// <summary>Creates a test for each row, with a name that identifies it in every process.</summary>
    /// <param name="type">The class.</param>
    /// <param name="method">The test.</param>
    /// <returns>The tests; a single one that fails if the rows can't be created.</returns>
    public static IReadOnlyList<TestCase> TestsOf(Type type, MethodInfo method)
    {
        try
        {
            if (Read(type, method) is not { } rows)
            {
                return [new TestCase(type, method)];
            }

            // Random or counted values differ the next time. A row that has them is identified only by its position.
            var again = Read(type, method)?.ConvertAll(Describe);
            var seen = new Dictionary<string, int>(StringComparer.Ordinal);
            return [.. rows.Select(Test)];

            TestCase Test(TheoryRow row, int i)
            {
                var name = Describe(row) is var text && text == again?.ElementAtOrDefault(i) ? text : $"(row {i + 1})";
                var count = seen[name] = seen.GetValueOrDefault(name) + 1;
                return new TestCase(type, method)
                {
                    Row = count == 1 ? name : $"{name} #{count}",
                    Data = Array.TrueForAll(row.Arguments, IsConstant)
                        ? () => row
                        : () => Read(type, method)?.ElementAtOrDefault(i) ?? row,
                };
            }
        }
        catch (Exception failure)
        {
            while (failure is TargetInvocationException { InnerException: { } inner })
            {
                failure = inner;
            }

            var thrown = ExceptionDispatchInfo.Capture(failure);
            return [new TestCase(type, method) { Data = () => Throw(thrown) }];
        }
    }

    private static TheoryRow Throw(ExceptionDispatchInfo failure)
    {
        failure.Throw();
        return null;
    }

    private static bool IsConstant(object? argument) => argument is null or IConvertible or Type;

    /// <summary>The rows that are not skipped; null for a test that has no data.</summary>
    private static List<TheoryRow>? Read(Type type, MethodInfo method)
    {
        var attributes = method.GetCustomAttributes().ToList();
        if (attributes.Find(static one => one.IsA($"{TestFrameworks.NUnit}NUnitAttribute")) is { } nunit)
        {
            return OfNUnit(nunit, type, method);
        }

        var sources = attributes.FindAll(static one => one.IsA(
            "Xunit.Sdk.DataAttribute", "Xunit.v3.IDataAttribute", $"{TestFrameworks.MSTest}ITestDataSource", OfTUnit));
        return sources.Count == 0 ? null :
        [
            .. sources.Where(source => !TestFrameworks.IsSkipped(source, type))
                .SelectMany(source => Of(source, type, method)).Select(static row => new TheoryRow(row)),
        ];
    }

    /// <summary>The arguments of each row of an attribute.</summary>
    private static IEnumerable<object?[]> Of(Attribute source, Type type, MethodInfo method)
    {
        if (source.IsA(OfTUnit))
        {
            return source.IsA($"{TestFrameworks.TUnit}ArgumentsAttribute") ? [source.Get("Values") as object?[] ?? []]
                : OfMethod(source, type, method.GetParameters().Length);
        }

        // xunit's runner tells the attribute which class has the member.
        if (source.GetType().GetProperty("MemberType") is { CanWrite: true } owner && owner.GetValue(source) is null)
        {
            owner.SetValue(source, type);
        }

        if (source.GetType().GetMethod(GetData, [typeof(MethodInfo)]) is { } get)
        {
            return get.Invoke(source, [method]) as IEnumerable<object?[]> ?? [];
        }

        // In xunit 3 and later, the method is asynchronous, takes a tracker for disposable data, and returns rows that
        // have more than their arguments.
        get = source.GetType().GetMethod(GetData) ?? throw new MissingMethodException(source.GetType().Name, GetData);
        var data = Call(get, source, method, Activator.CreateInstance(get.GetParameters()[1].ParameterType));
        var task = (Task)Call(data.GetType().GetMethod("AsTask"), data);
        task.GetAwaiter().GetResult();
        return ItemsOf(task.Get("Result")).OfType<object>().Where(row => !TestFrameworks.IsSkipped(row, type))
            .Select(static row => (object?[])Call(
                row.GetType().GetInterface("Xunit.ITheoryDataRow")?.GetMethod(GetData), row));
    }

    /// <summary>The rows of TUnit's <c>MethodDataSource</c>: values, tuples, or functions that return them.</summary>
    private static IEnumerable<object?[]> OfMethod(Attribute source, Type type, int parameters)
    {
        if (source.Get("MethodNameProvidingDataSource") is not string name
            || (source.Get("ClassProvidingDataSource") as Type ?? type).GetMethod(name) is not { IsStatic: true } rows
            || rows.Invoke(null, source.Get("Arguments") as object?[]) is not (IEnumerable all and not string))
        {
            throw TestRunner.Needs($"the data of [{source.GetType().Name}]");
        }

        return ItemsOf(all).Select(static row => row is Delegate create ? create.DynamicInvoke() : row)
            .Select(row => row is ITuple tuple && parameters > 1
                ? [.. Enumerable.Range(0, tuple.Length).Select(i => tuple[i])]
                : row is object?[] values && parameters > 1 ? values : [row]);
    }

    /// <summary>NUnit builds its own rows, from the attributes of the method and of its parameters.</summary>
    private static List<TheoryRow>? OfNUnit(Attribute attribute, Type type, MethodInfo method)
    {
        const string Internal = $"{TestFrameworks.NUnit}Internal.";
        var nunit =
            TestContexts.Find(type, "nunit.framework", $"{Internal}Test")?.Assembly ?? attribute.GetType().Assembly;
        var wrapped = Create($"{Internal}MethodWrapper", type, method);
        var builder = Create($"{Internal}Builders.DefaultTestCaseBuilder");
        var built = Call(builder.GetType().GetMethod("BuildFrom", [wrapped.GetType()]), builder, wrapped);
        return built.Get("IsSuite") is not true && Runs(built) && built.Get("HasExpectedResult") is not true ? null :
        [
            .. (built.Get("IsSuite") is true ? ItemsOf(built.Get("Tests")) : [built]).OfType<object>().Where(Runs)
                .Select(static test => new TheoryRow(
                    test.Get("Arguments") as object?[] ?? [],
                    test.Get("HasExpectedResult") is true ? result => Expect(test, result) : null)),
        ];

        object Create(string name, params object[] arguments) =>
            Activator.CreateInstance(nunit.GetType(name) ?? throw new MissingMemberException(name), arguments)
            ?? throw new MissingMemberException(name);

        static bool Runs(object test) => $"{test.Get("RunState")}" == "Runnable";

        static void Expect(object test, object? result)
        {
            var nunit = test.GetType().Assembly;
            var constraint = nunit.GetType($"{TestFrameworks.NUnit}Constraints.EqualConstraint");
            var equal = constraint?.GetConstructor([typeof(object)])?.Invoke([test.Get("ExpectedResult")]);
            var apply = constraint?.GetMethods().First(static one => one.Name == "ApplyTo"
                && one.GetParameters() is [{ ParameterType.IsGenericParameter: true }])
                .MakeGenericMethod(typeof(object));
            if (apply?.Invoke(equal, [result])?.Get("IsSuccess") is not true)
            {
                throw new InvalidOperationException(
                    $"The test returned {Describe(result)}; {Describe(test.Get("ExpectedResult"))} was expected.");
            }
        }
    }

    private static IEnumerable<object?> ItemsOf(object? list) => (list as IEnumerable)?.Cast<object?>() ?? [];

    private static string Describe(TheoryRow row) => $"({string.Join(", ", row.Arguments.Select(Describe))})";

    private static string Describe(object? argument) => argument switch
    {
        null => "null",
        Array list => $"[{string.Join(", ", list.Cast<object?>().Select(Describe))}]",
        // To the tick, because rows may differ by less than a second.
        DateTime or DateTimeOffset => ((IFormattable)argument).ToString("O", CultureInfo.InvariantCulture),
        _ => Convert.ToString(argument, CultureInfo.InvariantCulture) ?? "",
    };

    private static object Call(MethodInfo? method, object on, params object?[] arguments) =>
        method?.Invoke(on, arguments) ?? throw new MissingMethodException(on.GetType().Name, method?.Name);
}
