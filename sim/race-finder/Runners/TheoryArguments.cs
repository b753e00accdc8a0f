using System.Globalization;
using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Converts the data of a theory's row to the parameters of its method: attributes can't hold values of every type,
/// and a row may omit some.
/// </summary>
internal static class TheoryArguments
{
    /// <summary>Converts a row.</summary>
    /// <param name="method">The theory.</param>
    /// <param name="row">The data of the row.</param>
    /// <returns>
    /// The method with its type arguments, and the arguments of the call. Values that don't fit are left unchanged,
    /// and the call reports them.
    /// </returns>
    public static (MethodInfo Method, object?[] Arguments) Fit(MethodInfo method, object?[] row)
    {
        var parameters = method.GetParameters();
        if (method.IsGenericMethodDefinition)
        {
            method = method.MakeGenericMethod([.. method.GetGenericArguments().Select(wanted =>
                parameters.Zip(row, (parameter, given) => Find(wanted, parameter.ParameterType, given?.GetType()))
                    .FirstOrDefault(static found => found is not null) ?? typeof(object))]);
            parameters = method.GetParameters();
        }

        if (parameters is [.., var last] && last.IsDefined(typeof(ParamArrayAttribute))
            && row.Length >= parameters.Length - 1 && !IsRest(row, parameters.Length, last.ParameterType))
        {
            var rest = row[(parameters.Length - 1)..];
            var type = last.ParameterType.GetElementType() ?? typeof(object);
            var array = Array.CreateInstance(type, rest.Length);
            for (var i = 0; i < rest.Length; i++)
            {
                array.SetValue(Convert(rest[i], type), i);
            }

            row = [.. row[..(parameters.Length - 1)], array];
        }

        return (method,
        [
            .. row.Select((given, i) => i < parameters.Length ? Convert(given, parameters[i].ParameterType) : given),
            .. parameters.Skip(row.Length).TakeWhile(static left => left.IsOptional).Select(static _ => Type.Missing),
        ]);
    }

    /// <summary>Whether the row already contains the whole array.</summary>
    private static bool IsRest(object?[] row, int count, Type type) =>
        row.Length == count && (row[^1] is null || type.IsInstanceOfType(row[^1]));

    /// <summary>The type argument for a type parameter; null if this argument does not determine it.</summary>
    private static Type? Find(Type wanted, Type parameter, Type? given) =>
        given is null ? null
        : parameter == wanted ? given
        : parameter.IsArray && given.IsArray ? Find(wanted, Inner(parameter), Inner(given))
        : !parameter.IsGenericType ? null
        : parameter.GetGenericTypeDefinition() == typeof(Nullable<>)
            ? Find(wanted, parameter.GenericTypeArguments[0], given)
        : BasesOf(given).FirstOrDefault(one =>
            one.IsGenericType && one.GetGenericTypeDefinition() == parameter.GetGenericTypeDefinition()) is { } same
            ? parameter.GenericTypeArguments.Zip(same.GenericTypeArguments, (one, its) => Find(wanted, one, its))
                .FirstOrDefault(static found => found is not null)
        : null;

    private static Type Inner(Type array) => array.GetElementType() ?? array;

    private static IEnumerable<Type> BasesOf(Type type)
    {
        for (var one = type; one is not null; one = one.BaseType)
        {
            yield return one;
        }

        foreach (var one in type.GetInterfaces())
        {
            yield return one;
        }
    }

    private static object? Convert(object? given, Type wanted)
    {
        wanted = Nullable.GetUnderlyingType(wanted) ?? wanted;
        if (given is null || wanted.IsInstanceOfType(given))
        {
            return given;
        }

        try
        {
            var text = given as string ?? "";
            return wanted == typeof(Guid) ? Guid.Parse(text)
                : wanted == typeof(DateTime) ? DateTime.Parse(text, CultureInfo.InvariantCulture)
                : wanted == typeof(DateTimeOffset) ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture)
                : wanted.IsEnum && text.Length > 0 ? Enum.Parse(wanted, text)
                : wanted.IsEnum ? Enum.ToObject(wanted, given)
                : Operator(given, wanted) is { } convert ? convert.Invoke(null, [given])
                : System.Convert.ChangeType(given, wanted, CultureInfo.InvariantCulture);
        }
        catch (Exception)
        {
            // The value does not fit. The call reports that.
            return given;
        }
    }

    /// <summary>A conversion operator that one of the two types declares; null for none.</summary>
    private static MethodInfo? Operator(object given, Type wanted) =>
        new[] { given.GetType(), wanted }
            .SelectMany(static type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .Where(method => method.Name is "op_Implicit" or "op_Explicit"
                && wanted.IsAssignableFrom(method.ReturnType)
                && method.GetParameters()[0].ParameterType.IsInstanceOfType(given))
            .MinBy(static method => method.Name == "op_Implicit" ? 0 : 1);
}
