using System.Collections;
using System.Globalization;
using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>
/// Reads the rows of a theory from its data attributes; by reflection, because each test assembly brings its own
/// xunit.
/// </summary>
internal static class TheoryRows
{
    private const string Get = "GetData";

    /// <summary>The base classes of data attributes, in xunit 2 and in later versions.</summary>
    public static IReadOnlyList<string> Attributes { get; } = ["Xunit.Sdk.DataAttribute", "Xunit.v3.DataAttribute"];

    /// <summary>Creates a test for each row, with a name that identifies it in every process.</summary>
    /// <param name="type">The class.</param>
    /// <param name="method">The theory.</param>
    /// <param name="sources">The data attributes of the theory.</param>
    /// <returns>The tests; a single one that fails if the rows can't be created.</returns>
    public static IReadOnlyList<TestCase> TestsOf(Type type, MethodInfo method, IReadOnlyList<Attribute> sources)
    {
        try
        {
            var rows = Read();
            var names = rows.Select(Describe).ToList();

            // Random or counted values differ the next time. A row that has them is identified only by its position.
            var again = Read().Select(Describe).ToList();
            var seen = new Dictionary<string, int>(StringComparer.Ordinal);
            return rows.Count == 0
                ? throw new InvalidOperationException($"The theory {type.FullName}.{method.Name} has no data.")
                : [.. rows.Select(Test)];

            TestCase Test(object?[] row, int i)
            {
                var name = names[i] == again.ElementAtOrDefault(i) ? names[i] : $"(row {i + 1})";
                var count = seen[name] = seen.GetValueOrDefault(name) + 1;
                var (closed, arguments) = TheoryArguments.Fit(method, row);
                return new TestCase(type, closed, arguments) { Row = count == 1 ? name : $"{name} #{count}" };
            }
        }
        catch (Exception failure)
        {
            while (failure is TargetInvocationException { InnerException: { } inner })
            {
                failure = inner;
            }

            return [new TestCase(type, method, []) { Failure = failure }];
        }

        List<object?[]> Read() => [.. sources.SelectMany(source => Of(source, method))];
    }

    /// <summary>The arguments of each row of a data attribute.</summary>
    private static IEnumerable<object?[]> Of(Attribute source, MethodInfo method)
    {
        if (source.GetType().GetMethod(Get, [typeof(MethodInfo)]) is { } get)
        {
            return get.Invoke(source, [method]) as IEnumerable<object?[]> ?? [];
        }

        // In xunit 3 and later, the method is asynchronous, takes a tracker for disposable data, and returns rows that
        // have more than their arguments.
        get = source.GetType().GetMethod(Get) ?? throw new MissingMethodException(source.GetType().Name, Get);
        var data = Call(get, source, method, Activator.CreateInstance(get.GetParameters()[1].ParameterType));
        var task = (Task)Call(data.GetType().GetMethod("AsTask"), data);
        task.GetAwaiter().GetResult();
        return ((IEnumerable)Call(task.GetType().GetProperty("Result")?.GetMethod, task)).Cast<object>()
            .Select(static row => (object?[])Call(
                row.GetType().GetInterface("Xunit.ITheoryDataRow")?.GetMethod(Get), row));
    }

    private static string Describe(object?[] row) => $"({string.Join(", ", row.Select(Describe))})";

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
