using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Vigil.Sim.Control.Tests;

/// <summary>Provides the <c>TestContext</c> of each framework, as its own runner would.</summary>
internal static class TestContexts
{
    private const MethodAttributes Overrides = MethodAttributes.Public | MethodAttributes.Virtual;

    private static readonly ConditionalWeakTable<Type, Type> OfMSTest = [];
    private static readonly ConditionalWeakTable<Assembly, AssemblyName[]> References = [];

    /// <summary>Sets the ambient context of xunit 3 or NUnit, for the calling method and all that it starts.</summary>
    /// <returns>Writes the output that the context has collected to the console; null if it collects none.</returns>
    public static Action? Enter(TestCase test)
    {
        if (Find(test, "xunit.v3.core", "Xunit.TestContext") is { } xunit)
        {
            Call(xunit.GetMethod("SetForInitialization"), test);
            Call(xunit.GetMethod("SetForTest"), test);
        }

        var nunit = Find(test, "nunit.framework", $"{TestFrameworks.NUnit}Internal.TestExecutionContext")
            ?.GetProperty("CurrentContext")?.GetValue(null);
        if (nunit?.Get("CurrentTest") is { } current)
        {
            current.GetType().GetProperty("Name")?.SetValue(current, test.Method.Name + test.Row);
            current.GetType().GetProperty("FullName")?.SetValue(current, test.Name);
        }

        return nunit is null ? null : () => Console.Write(nunit.Get("CurrentResult")?.Get("Output"));
    }

    /// <summary>The argument that a framework passes for a parameter of a type; null if none does.</summary>
    public static object? ArgumentOf(Type type, TestCase test) => $"{type.Namespace}.{type.Name}" switch
    {
        "Xunit.Abstractions.ITestOutputHelper" or "Xunit.ITestOutputHelper" or "Xunit.Abstractions.IMessageSink"
            or "Xunit.Sdk.IMessageSink" => StandIn.Of(type, test),
        "Xunit.ITestContextAccessor" =>
            type.Assembly.GetType("Xunit.v3.TestContextAccessor")?.GetField("Instance")?.GetValue(null),
        "System.Threading.CancellationToken" => CancellationToken.None,
        $"{TestFrameworks.MSTest}TestContext" => CreateOfMSTest(type, test),
        _ => null,
    };

    /// <summary>A type of a framework that the test's assembly refers to; null for none.</summary>
    public static Type? Find(Type test, string assembly, string type) =>
        Array.Find(
            References.GetOrAdd(test.Assembly, static one => one.GetReferencedAssemblies()),
            one => one.Name == assembly) is { } name
            ? AssemblyLoadContext.GetLoadContext(test.Assembly)?.LoadFromAssemblyName(name).GetType(type)
            : null;

    private static Type? Find(TestCase test, string assembly, string type) => Find(test.Type, assembly, type);

    private static void Call(MethodInfo? method, TestCase test) => method?.Invoke(null,
    [
        .. method.GetParameters().Select(parameter => parameter.ParameterType switch
        {
            { IsEnum: true } status => Enum.Parse(status, "Running"),
            { Name: "ITest" } plain => StandIn.Of(method.Module.GetType("Xunit.v3.IXunitTest") ?? plain, test),
            { Name: "ITestOutputHelper" } output => StandIn.Of(output, test),
            _ => null,
        }),
    ]);

    private static object? CreateOfMSTest(Type type, TestCase test)
    {
        var made = Activator.CreateInstance(OfMSTest.GetOrAdd(type, Derive));
        made?.GetType().GetField("properties")?.SetValue(made, new Dictionary<string, object?>
        {
            ["TestName"] = test.Method.Name,
            ["FullyQualifiedTestClassName"] = test.Type.FullName,
            ["DeploymentDirectory"] = AppContext.BaseDirectory,
            ["TestRunDirectory"] = Path.GetTempPath(),
            ["TestResultsDirectory"] = Path.GetTempPath(),
        });
        return made;
    }

    /// <summary>MSTest's context is an abstract class. This one writes to the console, and has properties.</summary>
    private static Type Derive(Type context)
    {
        using var scope = AssemblyLoadContext.EnterContextualReflection(context.Assembly);
        var type = AssemblyBuilder.DefineDynamicAssembly(new("Context"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Context").DefineType("Context", TypeAttributes.Public, context);
        var properties = type.DefineField("properties", typeof(Dictionary<string, object?>), FieldAttributes.Public);
        foreach (var method in context.GetMethods().Where(static method => method.IsAbstract))
        {
            var parameters = Array.ConvertAll(method.GetParameters(), static one => one.ParameterType);
            var code = type.DefineMethod(method.Name, Overrides, method.ReturnType, parameters).GetILGenerator();
            if (method.Name == "get_Properties")
            {
                code.Emit(OpCodes.Ldarg_0);
                code.Emit(OpCodes.Ldfld, properties);
            }
            else if (typeof(Console).GetMethod(method.Name, parameters) is { } write)
            {
                Array.ForEach(new[] { OpCodes.Ldarg_1, OpCodes.Ldarg_2 }[..parameters.Length], code.Emit);
                code.Emit(OpCodes.Call, write);
            }

            code.Emit(OpCodes.Ret);
        }

        return type.CreateType();
    }
}
