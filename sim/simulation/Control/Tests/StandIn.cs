using System.Collections;
using System.Globalization;
using System.Reflection;

namespace Vigil.Sim.Control.Tests;

/// <summary>
/// Implements an interface of xunit, of whichever version: one that describes the test, or one that takes its output.
/// </summary>
internal class StandIn : DispatchProxy
{
    private TestCase? _test;

    /// <summary>Creates an object for an interface.</summary>
    public static object Of(Type type, TestCase? test)
    {
        var made = (StandIn)Create(type, typeof(StandIn));
        made._test = test;
        return made;
    }

    /// <inheritdoc/>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod?.Name is "Write" or "WriteLine" && args is [string text, .. var rest])
        {
            Console.Write(rest is [object?[] values] ? string.Format(CultureInfo.CurrentCulture, text, values) : text);
            Console.Write(targetMethod.Name == "Write" ? "" : "\n");
            return null;
        }

        return targetMethod?.Name switch
        {
            "get_Method" when targetMethod.ReturnType == typeof(MethodInfo) => _test?.Method,
            "get_Class" when targetMethod.ReturnType == typeof(Type) => _test?.Type,
            "get_Assembly" when targetMethod.ReturnType == typeof(Assembly) => _test?.Type.Assembly,
            "get_MethodName" or "get_TestMethodName" => _test?.Method.Name,
            "get_TestClassName" => _test?.Type.FullName,
            "get_TestClassSimpleName" => _test?.Type.Name,
            "get_TestClassNamespace" => _test?.Type.Namespace,
            "get_DisplayName" or "get_TestDisplayName" or "get_TestCaseDisplayName" or "get_UniqueID" => _test?.Name,
            "get_Output" => "",
            "OnMessage" => true,
            _ => EmptyOf(targetMethod?.ReturnType ?? typeof(void)),
        };
    }

    private object? EmptyOf(Type type) =>
        type == typeof(void) ? null
        : type.IsValueType ? Activator.CreateInstance(type)
        : !type.IsInterface ? null
        : !type.IsAssignableTo(typeof(IEnumerable)) ? Of(type, _test)
        : type.GenericTypeArguments is [var item] ? Array.CreateInstance(item, 0)
        : Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(type.GenericTypeArguments));
}
