using System.Reflection;
using System.Text.Json;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Lets xunit find, run and judge tests, through the interface that its own runners use. This is what its versions
/// have in common.
/// </summary>
/// <param name="tests">The test assembly.</param>
/// <param name="contract">The assembly with xunit's interfaces.</param>
/// <param name="space">Their namespace.</param>
internal abstract class XunitRunner(Assembly tests, Assembly contract, string space) : ITestRunner
{
    private readonly Dictionary<string, object?> _options = new(StringComparer.Ordinal)
    {
        ["SynchronousMessageReporting"] = true,
        ["PreEnumerateTheories"] = true,
        ["DisableParallelization"] = true,
        ["ParallelMode"] = "None",
        ["Seed"] = 1,
        ["Culture"] = CultureOf(tests),
    };

    /// <inheritdoc/>
    public IReadOnlyList<TestCase> Discover(Type? type) =>
    [
        .. Find(type).Where(static test => test.Get("Explicit") is not true
            && (test.Get("SkipReason") is not string { Length: > 0 }
                || (test.Get("SkipUnless") ?? test.Get("SkipWhen")) is not null))
            .Select(CaseOf).OfType<TestCase>(),
    ];

    /// <inheritdoc/>
    /// <remarks>xunit sets nothing up for a static method.</remarks>
    public TestCase? Adopt(Type type, MethodInfo method) => !method.IsStatic && Find(type) is [var other, ..]
        ? CaseOf(CreateCase(other.Need("TestMethod").Need("TestClass"), method))
        : null;

    /// <summary>xunit's test cases in a class, or in all.</summary>
    protected abstract List<object> Find(Type? type);

    /// <summary>Creates a test case for any method of one of xunit's test classes.</summary>
    protected abstract object CreateCase(object testClass, MethodInfo method);

    /// <summary>Runs an array of test cases, and sends the results to a sink.</summary>
    protected abstract Task StartAsync(Array cases, object sink);

    /// <summary>One of xunit's interfaces.</summary>
    protected Type Interface(string name) => contract.Named($"{space}.{name}");

    /// <summary>Creates a receiver of xunit's messages.</summary>
    protected object Sink(Action<object>? onMessage = null) => Proxy.Of(Interface("IMessageSink"), (_, arguments) =>
    {
        Array.ForEach([.. arguments.OfType<object>()], message => onMessage?.Invoke(message));
        return true;
    });

    /// <summary>Creates the options of discovery or of execution. Those that are not set have their defaults.</summary>
    protected object Options(string of) => Proxy.Of(Interface($"ITestFramework{of}Options"), (method, arguments) =>
        method.Name == "ToJson" ? "{}"
        : arguments is [string name] && _options.GetValueOrDefault(name.Split('.')[^1]) is { } value
            && method.ReturnType.IsInstanceOfType(value) ? value
        : null);

    private static string? CultureOf(Assembly tests)
    {
        string[] names = [$"{tests.GetName().Name}.xunit.runner.json", "xunit.runner.json"];
        JsonDocumentOptions options = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
        return names.Select(static name => Path.Combine(AppContext.BaseDirectory, name)).FirstOrDefault(File.Exists)
            is { } file && JsonElement.Parse(File.ReadAllText(file), options).TryGetProperty("culture", out var culture)
            ? culture.GetString() switch { "default" => null, "invariant" => "", var name => name }
            : null;
    }

    private static TestFailedException FailureIn(object message, int place = 0)
    {
        string?[] Part(string name) => (string?[])message.Need(name);
        var inner = Array.IndexOf((int[])message.Need("ExceptionParentIndices"), place, place + 1);
        return new TestFailedException(
            Part("ExceptionTypes")[place] ?? nameof(Exception),
            Part("Messages")[place] ?? "",
            Part("StackTraces")[place],
            inner < 0 ? null : FailureIn(message, inner));
    }

    /// <summary>Null for a case of a custom framework that has no method.</summary>
    private TestCase? CaseOf(object test)
    {
        // xunit 2 wraps the objects of reflection.
        var method = test.Get("TestMethod")?.Get("Method");
        var type = test.Get("TestMethod")?.Get("TestClass")?.Get("Class");
        return (type as Type ?? type?.Get("Type"), method as MethodInfo ?? method?.Get("MethodInfo"))
            is (Type its, MethodInfo runs)
            ? new TestCase(its, runs, () => RunAsync(test))
            {
                Arguments = test.Get("TestMethodArguments") as object?[] ?? [],
                Traits =
                [
                    .. from trait in test.Get("Traits").Items()
                       from value in trait.Get("Value").Items()
                       select KeyValuePair.Create($"{trait.Get("Key")}", $"{value}"),
                ],
            }
            : null;
    }

    private async Task RunAsync(object test)
    {
        var end = new TaskCompletionSource();
        (Exception? failure, string? skipped, var hasPassed) = (null, null, false);
        await StartAsync(Interface("ITestCase").ArrayOf(test), Sink(message =>
        {
            if (message.IsA("Xunit.Abstractions.IFailureInformation", "Xunit.Sdk.IErrorMetadata"))
            {
                failure ??= FailureIn(message);
            }
            else if (message.IsA(Messages.Output))
            {
                Console.Write(message.Get("Output"));
            }
            else if (message.IsA(Messages.Skipped))
            {
                skipped = $"{message.Get("Reason")}";
            }
            else if (message.IsA(Messages.Finished))
            {
                end.TrySetResult();
            }

            hasPassed |= message.IsA(Messages.Passed);
        }));
        await end.Task;
        if (failure is not null || !hasPassed)
        {
            throw failure ?? TestFrameworks.Skips(skipped ?? "xunit did not run the test.");
        }
    }

    private static class Messages
    {
        public static readonly string[] Output = Named("ITestOutput");
        public static readonly string[] Passed = Named("ITestPassed");
        public static readonly string[] Skipped = Named("ITestSkipped");
        public static readonly string[] Finished = Named("ITestAssemblyFinished");

        private static string[] Named(string name) => [$"Xunit.Abstractions.{name}", $"Xunit.Sdk.{name}"];
    }
}
