using System.Reflection;
using Vigil.Sim.Engine;
using static Vigil.Sim.RaceFinder.KnownAttributes;

namespace Vigil.Sim.RaceFinder;

/// <summary>Creates the rows of a TUnit test that has <c>[MatrixDataSource]</c>.</summary>
internal static class MatrixRows
{
    /// <summary>Returns all combinations of the parameters' values that are not excluded.</summary>
    public static List<object?[]> Of(MethodInfo method)
    {
        List<object?[]> rows = [[]];
        foreach (var parameter in method.GetParameters())
        {
            if (parameter.ParameterType != typeof(CancellationToken))
            {
                var values = ValuesOf(parameter).ToList();
                rows = [.. rows.SelectMany(row => values.Select(value => row.Append(value).ToArray()))];
            }
        }

        var excluded = method.GetCustomAttributes()
            .Where(static attribute => attribute.IsA($"{TUnit}MatrixExclusionAttribute"))
            .Select(static attribute => attribute.Get("Objects") as object?[] ?? []).ToList();
        return rows.FindAll(row => !excluded.Exists(exclusion => exclusion.SequenceEqual(row)));
    }

    private static IEnumerable<object?> ValuesOf(ParameterInfo parameter)
    {
        var matrix = parameter.GetCustomAttributes().FirstOrDefault(static its => its.IsA($"{TUnit}MatrixAttribute"));
        if (matrix is not null && RoleOf(matrix) == Role.Unknown)
        {
            throw TestFrameworks.Needs(matrix);
        }

        var listed = matrix?.GetType().GetMethod("GetObjects")?.Invoke(matrix, [null]) as object?[] ?? [];
        var excluded = matrix?.Get("Excluding") as object?[] ?? [];
        return (listed.Length > 0 ? listed : AllValuesOf(parameter)).Except(excluded);
    }

    private static object?[] AllValuesOf(ParameterInfo parameter)
    {
        var type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        object?[] values = type == typeof(bool) ? [true, false]
            : type.IsEnum ? [.. Enum.GetValues(type)]
            : throw TestFrameworks.Needs($"the values of {parameter.Name}");
        return type == parameter.ParameterType ? values : [.. values, null];
    }
}
