using System.Reflection;
using System.Runtime.ExceptionServices;
using Vigil.Sim.Control.Races;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Control.Tests;

/// <summary>
/// Runs a test as its framework would if it were the only one: each time with new fixtures and a new instance, and with
/// all that is set up before it and cleaned up after it.
/// </summary>
internal sealed class TestRunner
{
    private const string MSTestClass = $"{TestFrameworks.MSTest}TestClassAttribute";

    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly TestCase _test;
    private readonly IReadOnlyList<Type> _fixtures;
    private readonly List<Scope> _aroundClass;
    private readonly Scope _ofClass;
    private readonly Scope _ofTest;
    private readonly Attribute[] _aroundMethod;
    private readonly Attribute? _unsupported;
    private readonly bool _isXunit2;

    /// <summary>Finds what surrounds a test.</summary>
    /// <param name="test">The test.</param>
    /// <param name="types">All types of its assembly.</param>
    public TestRunner(TestCase test, IReadOnlyList<Type> types)
    {
        _test = test;
        _fixtures = Fixtures.Of(test.Type);
        _isXunit2 = TestContexts.Find(test.Type, "xunit.core", "Xunit.FactAttribute") is not null;
        var isOfXunit = _isXunit2 || TestContexts.Find(test.Type, "xunit.v3.core", "Xunit.FactAttribute") is not null;
        _aroundClass = isOfXunit ? [] :
        [
            .. types.Select(static type => Scope.Of(type, Role.BeforeAssembly, Role.AfterAssembly))
                .Where(static scope => scope.Before.Count + scope.After.Count > 0),
            .. types.Where(type => TestFrameworks.Find(type, Role.AroundNamespace) is not null
                    && (type.Namespace is null
                        || $"{test.Type.Namespace}.".StartsWith($"{type.Namespace}.", StringComparison.Ordinal)))
                .OrderBy(static type => type.Namespace?.Length)
                .Select(static type => Scope.Of(type, Role.BeforeClass, Role.AfterClass)),
        ];
        _ofClass = Scope.Of(test.Type, Role.BeforeClass, Role.AfterClass);
        _ofTest = Scope.Of(test.Type, Role.BeforeTest, Role.AfterTest);
        _aroundMethod =
        [
            .. test.Type.Assembly.GetCustomAttributes().Concat(test.Type.GetCustomAttributes())
                .Concat(test.Method.GetCustomAttributes())
                .Where(
                    static one => one.IsA("Xunit.Sdk.BeforeAfterTestAttribute", "Xunit.v3.IBeforeAfterTestAttribute")),
        ];
        _unsupported = TestFrameworks.Find(test.Method, Role.Unsupported)
            ?? TestFrameworks.Find(test.Type, Role.Unsupported)
            ?? test.Type.GetProperties().SelectMany(static one => one.GetCustomAttributes())
                .FirstOrDefault(static one => one.IsA(TheoryRows.OfTUnit));
    }

    /// <summary>The name of the test.</summary>
    public string Name => _test.Name;

    /// <summary>
    /// Runs the test once, and throws its first exception. Later ones, of its cleanup, become output.
    /// </summary>
    /// <exception cref="UncontrolledException">The test skips itself, or needs its framework's runner.</exception>
    public async Task RunAsync()
    {
        var cleanups = new Stack<Func<Task>>();
        var flush = TestContexts.Enter(_test);
        Exception? failure = null;
        for (var next = () => SetUpAndRunAsync(cleanups); next is not null; cleanups.TryPop(out next))
        {
            try
            {
                await next();
            }
            catch (Exception thrown) when (failure is null)
            {
                failure = thrown.IsA($"{TestFrameworks.NUnit}SuccessException") ? null : thrown;
            }
            catch (Exception later) when (later is not ExecutionOverException)
            {
                Console.WriteLine($"The cleanup failed too: {later.GetType().Name}: {later.Message}");
            }
        }

        flush?.Invoke();
        if (failure is not null)
        {
            ExceptionDispatchInfo.Throw(TestFrameworks.SkipReasonOf(failure) is { } reason
                ? new UncontrolledException($"The test skips itself: {reason}")
                : failure);
        }
    }

    /// <summary>The error for something that only the runner of a test's framework can provide.</summary>
    public static UncontrolledException Needs(string what) =>
        new($"The test needs {what}, which only the runner of its framework provides.");

    private async Task SetUpAndRunAsync(Stack<Func<Task>> cleanups)
    {
        if (_unsupported is not null)
        {
            throw Needs($"[{_unsupported.GetType().Name}]");
        }

        List<object> fixtures = [];
        foreach (var scope in _aroundClass)
        {
            var isStatic = scope.Before.Concat(scope.After).All(static method => method.IsStatic);
            await EnterAsync(scope, isStatic ? null : await CreateAsync(scope.Type, [], cleanups), cleanups);
        }

        foreach (var fixture in _fixtures)
        {
            fixtures.Add(await CreateAsync(fixture, fixtures, cleanups));
        }

        var row = _test.Data();
        await EnterAsync(_ofClass.Where(isStatic: true), null, cleanups);
        var instance = _test.Method.IsStatic ? null : await CreateAsync(_test.Type, fixtures, cleanups);
        await EnterAsync(_ofClass.Where(isStatic: false), instance, cleanups);
        await EnterAsync(_ofTest, instance, cleanups);

        // These may set the culture, which an async method would keep to itself.
        var entered = 0;
        try
        {
            for (; entered < _aroundMethod.Length; entered++)
            {
                Surround(_aroundMethod[entered], "Before");
            }

            var (method, arguments) = TheoryArguments.Fit(_test.Method, row.Arguments);
            object? result = null;
            await TestCompletion.AwaitAsync(
                method, () => result = Invoke(method, instance, Complete(method, arguments)));
            row.Check?.Invoke(result is Task task ? task.Get(nameof(Task<>.Result)) : result);
        }
        finally
        {
            while (entered > 0)
            {
                Surround(_aroundMethod[--entered], "After");
            }
        }
    }

    private void Surround(Attribute attribute, string name)
    {
        if (attribute.GetType().GetMethod(name) is { } method)
        {
            var tests = method.GetParameters().Skip(1).Select(one => StandIn.Of(one.ParameterType, _test));
            Invoke(method, attribute, [_test.Method, .. tests]);
        }
    }

    private async Task EnterAsync(Scope scope, object? instance, Stack<Func<Task>> cleanups)
    {
        scope.After.ForEach(method => cleanups.Push(() => CallAsync(method, instance)));
        foreach (var method in scope.Before)
        {
            await CallAsync(method, instance);
        }
    }

    private Task CallAsync(MethodInfo method, object? instance) => instance is null && !method.IsStatic
        ? Task.CompletedTask
        : TestCompletion.AwaitAsync(method, () => Invoke(method, instance, Complete(method, [])));

    /// <summary>Adds the arguments that the framework passes.</summary>
    private object?[] Complete(MethodBase method, object?[] arguments) =>
    [
        .. arguments,
        .. method.GetParameters().Skip(arguments.Length).Select(one => TestContexts.ArgumentOf(one.ParameterType, _test)
            ?? throw Needs($"the argument {one.Name} of {CodeNames.Of(method)}")),
    ];

    private async Task<object> CreateAsync(Type type, List<object> fixtures, Stack<Func<Task>> cleanups)
    {
        var constructor = type.GetConstructors().MinBy(static one => one.GetParameters().Length)
            ?? type.GetConstructor(Declared & ~BindingFlags.Static, []) ?? throw Needs($"an instance of {type}");
        var arguments = constructor.GetParameters().Select(one => fixtures.Find(one.ParameterType.IsInstanceOfType)
            ?? TestContexts.ArgumentOf(one.ParameterType, _test)
            ?? (one.IsOptional ? Type.Missing : throw Needs($"a {one.ParameterType.Name} for {type.Name}")));
        var made = Invoke(constructor, null, [.. arguments]) ?? throw Needs($"an instance of {type}");
        SharedAccess.Made(made);
        if (type.GetProperty("TestContext") is { CanWrite: true } context)
        {
            context.SetValue(made, TestContexts.ArgumentOf(context.PropertyType, _test));
        }

        cleanups.Push(() => DisposeAsync(made));
        var lifetime = type.GetInterface("Xunit.IAsyncLifetime") ?? type.GetInterface("IAsyncInitializer");
        if (lifetime?.GetMethod("InitializeAsync") is { } initialize)
        {
            await CallAsync(initialize, made);
        }

        if (lifetime?.GetMethod("DisposeAsync") is { } dispose)
        {
            cleanups.Push(() => CallAsync(dispose, made));
        }

        return made;
    }

    /// <summary>xunit 2 knows only one interface, MSTest calls both, and the others call one of them.</summary>
    private async Task DisposeAsync(object one)
    {
        if (one is IAsyncDisposable asynchronous && !_isXunit2)
        {
            await asynchronous.DisposeAsync();
            if (!_test.Type.GetCustomAttributes().Any(static one => one.IsA(MSTestClass)))
            {
                return;
            }
        }

        (one as IDisposable)?.Dispose();
    }

    private static object? Invoke(MethodBase method, object? on, object?[] arguments) =>
        method is ConstructorInfo constructor
            ? constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null)
            : method.Invoke(on, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    /// <summary>The methods of a class that run before and after something, those of base classes first.</summary>
    private sealed record Scope(Type Type, List<MethodInfo> Before, List<MethodInfo> After)
    {
        public static Scope Of(Type type, Role before, Role after) => new(type, Find(type, before), Find(type, after));

        public Scope Where(bool isStatic) =>
            new(Type, Before.FindAll(one => one.IsStatic == isStatic), After.FindAll(one => one.IsStatic == isStatic));

        /// <summary>Hooks of the assembly are not inherited: they would run once for each derived class.</summary>
        private static List<MethodInfo> Find(Type? type, Role role) => type is null || type == typeof(object) ? [] :
        [
            .. (role is Role.BeforeAssembly or Role.AfterAssembly ? [] : Find(type.BaseType, role))
                .Concat(type.GetMethods(Declared).Where(method => TestFrameworks.Find(method, role) is not null))
                .DistinctBy(static method => method.GetBaseDefinition()),
        ];
    }
}
