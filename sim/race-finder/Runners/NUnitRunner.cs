using System.Reflection;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Lets NUnit find, run and judge tests, through the interface that its own runners use.</summary>
/// <param name="tests">The test assembly.</param>
/// <param name="nunit">NUnit's assembly.</param>
/// <param name="parameters">The parameters of the run settings.</param>
internal sealed class NUnitRunner(Assembly tests, Assembly nunit, Dictionary<string, string> parameters) : ITestRunner
{
    /// <inheritdoc/>
    public IReadOnlyList<TestCase> Discover(Type? type)
    {
        // NUnit's filter of classes doesn't match the instances of a generic fixture.
        var runner = Load(type is { ContainsGenericParameters: true } ? null : type);
        return [.. Leaves(runner.Need("LoadedTest")).Select(test => CaseOf(runner, test))];
    }

    /// <inheritdoc/>
    public TestCase? Adopt(Type type, MethodInfo method)
    {
        var runner = Load(type);
        if (Leaves(runner.Need("LoadedTest")).SelectMany(WithParents)
            .FirstOrDefault(static one => one.IsA("NUnit.Framework.Internal.TestFixture")) is not { } fixture)
        {
            return null;
        }

        var test = Named("Internal.TestMethod").New(Named("Internal.MethodWrapper").New(type, method), fixture);
        fixture.Call("Add", test);
        return CaseOf(runner, test);
    }

    /// <summary>A test that is not runnable fails, so it is listed.</summary>
    private static IEnumerable<object> Leaves(object test) =>
        $"{test.Get("RunState")}" is not ("Runnable" or "NotRunnable") ? []
        : test.Get("IsSuite") is true ? test.Get("Tests").Items().SelectMany(Leaves)
        : [test];

    private static IEnumerable<object> WithParents(object test) =>
        test.Get("Parent") is { } parent ? WithParents(parent).Append(test) : [test];

    /// <summary>The results of a suite's tests come before its own.</summary>
    private static IEnumerable<object> WithChildren(object result) =>
        result.Get("Children").Items().SelectMany(WithChildren).Append(result);

    private static string StatusOf(object result) => $"{result.Need("ResultState").Get("Status")}";

    private Type Named(string name) => nunit.Named($"NUnit.Framework.{name}");

    private object Load(Type? type)
    {
        var runner = Named("Api.NUnitTestAssemblyRunner").New(Named("Api.DefaultTestAssemblyBuilder").New());
        Dictionary<string, object> settings = new(StringComparer.Ordinal)
        {
            ["RunOnMainThread"] = true,
            ["SynchronousEvents"] = true,
            ["RandomSeed"] = 1,
            ["WorkDirectory"] = AppContext.BaseDirectory,
            ["TestParametersDictionary"] = parameters,
        };
        if (type?.FullName is { } name)
        {
            settings["LOAD"] = new List<string> { name };
        }

        runner.Call("Load", tests, settings);
        return runner;
    }

    private TestCase CaseOf(object runner, object test)
    {
        var type = (Type)test.Need("TypeInfo").Need("Type");
        var filter = Named("Internal.TestFilter").Call("FromXml", $"<filter><id>{test.Get("Id")}</id></filter>");
        return new TestCase(type, (MethodInfo)test.Need("Method").Need("MethodInfo"), () => Run(runner, filter))
        {
            Arguments =
            [
                .. type.GenericTypeArguments,
                .. WithParents(test).SelectMany(static one => one.Get("Arguments") as object?[] ?? []),
            ],
            Traits =
            [
                .. from properties in WithParents(test).Select(static one => one.Need("Properties"))
                   from key in properties.Get("Keys").Items().OfType<string>()
                   where !key.StartsWith('_')
                   from value in properties.Call("get_Item", key).Items()
                   select KeyValuePair.Create(key, $"{value}"),
            ],
        };
    }

    private Task Run(object runner, object filter)
    {
        var listener = Proxy.Of(Named("Interfaces.ITestListener"));
        var results = WithChildren(runner.Call("Run", listener, filter)).ToList();
        results.ForEach(static result => Console.Write(result.Get("Output")));
        return results.Find(static one => StatusOf(one) == "Failed") is { } failed
            ? throw TestFailedException.Parse($"{failed.Get("Message")}", failed.Get("StackTrace") as string)
            : StatusOf(results[0]) is "Passed" or "Warning" ? Task.CompletedTask
            : throw TestFrameworks.Skips($"{results[0].Get("Message")}");
    }
}
