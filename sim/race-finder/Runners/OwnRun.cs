using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Runtime.Loader;
using Vigil.Sim.Control.Races;
using Vigil.Sim.Engine;
using static Vigil.Sim.RaceFinder.KnownAttributes;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs a test of <see cref="OwnRunner"/>, with all that is set up and cleaned up around it.</summary>
internal sealed class OwnRun
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<Type, Type> Contexts = [];

    private readonly Type _type;
    private readonly MethodInfo _method;
    private readonly Dictionary<string, string> _parameters;
    private readonly List<Scope> _beforeInstance;
    private readonly Scope _ofTest;
    private readonly Attribute? _unknown;
    private readonly TimeSpan? _timeout;

    /// <summary>Finds what surrounds a test.</summary>
    /// <param name="type">Its class.</param>
    /// <param name="method">Its method.</param>
    /// <param name="types">All types of its assembly.</param>
    /// <param name="parameters">The parameters of the run settings.</param>
    public OwnRun(Type type, MethodInfo method, IReadOnlyList<Type> types, Dictionary<string, string> parameters)
    {
        (_type, _method, _parameters) = (type, method, parameters);
        _beforeInstance =
        [
            .. types.Select(static one => Scope.Of(one, Role.BeforeAssembly, Role.AfterAssembly))
                .Where(static scope => scope.Before.Count + scope.After.Count > 0),
            Scope.Of(type, Role.BeforeClass, Role.AfterClass),
        ];
        _ofTest = Scope.Of(type, Role.BeforeTest, Role.AfterTest);
        List<Attribute> around =
            [.. method.GetCustomAttributes(), .. type.GetCustomAttributes(), .. type.Assembly.GetCustomAttributes()];

        // A static method of any class may be a hook of all tests. Only methods can have rows here.
        _unknown = around.Concat(method.GetParameters().SelectMany(static one => one.GetCustomAttributes()))
            .Concat(types.SelectMany(static one => one.GetMethods(Declared & ~BindingFlags.Instance))
                .SelectMany(static one => one.GetCustomAttributes()))
            .FirstOrDefault(static one => RoleOf(one) == Role.Unknown)
            ?? type.GetProperties().Append<MemberInfo>(type)
                .Select(static one => Find(one, Role.Unknown) ?? Find(one, Role.Data))
                .FirstOrDefault(static one => one is not null);
        _timeout = around.Find(static one => RoleOf(one) == Role.Timeout)?.Get("Timeout") switch
        {
            int milliseconds and < int.MaxValue => TimeSpan.FromMilliseconds(milliseconds),
            var time => time as TimeSpan?,
        };
    }

    /// <summary>
    /// Runs the test once, and throws its first exception. Later ones, of its cleanup, become output.
    /// </summary>
    /// <exception cref="UncontrolledException">The test skips itself, or needs its framework's runner.</exception>
    public async Task RunAsync(object?[] row)
    {
        var cleanups = new Stack<Func<Task>>();
        Exception? failure = null;
        try
        {
            // Everything is called from this one method, so that the culture that a constructor sets stays set.
            foreach (var step in Steps(row, cleanups))
            {
                await step;
            }
        }
        catch (Exception thrown)
        {
            failure = thrown;
        }

        while (cleanups.TryPop(out var cleanup))
        {
            try
            {
                await cleanup();
            }
            catch (Exception thrown) when (failure is null)
            {
                failure = thrown;
            }
            catch (Exception later) when (later is not ExecutionOverException)
            {
                Console.WriteLine($"The cleanup failed too: {later.GetType().Name}: {later.Message}");
            }
        }

        if (failure is not null)
        {
            ExceptionDispatchInfo.Throw(
                failure.IsA($"{MSTest}AssertInconclusiveException", $"{TUnit}Exceptions.SkipTestException")
                    ? TestFrameworks.Skips(failure.Message)
                    : failure is NullReferenceException
                        && SourceLines.Calls(failure.TargetSite, $"{TUnit}TestContext::get_Current")
                    ? TestFrameworks.Needs("TestContext.Current")
                    : failure);
        }
    }

    /// <summary>MSTest's context is an abstract class. This one writes to the console, and has properties.</summary>
    private static Type DeriveContext(Type context)
    {
        using var scope = AssemblyLoadContext.EnterContextualReflection(context.Assembly);
        var type = AssemblyBuilder.DefineDynamicAssembly(new("Context"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Context").DefineType("Context", TypeAttributes.Public, context);
        var properties = type.DefineField("properties", typeof(Dictionary<string, object?>), FieldAttributes.Public);
        foreach (var method in context.GetMethods().Where(static method => method.IsAbstract))
        {
            var parameters = Array.ConvertAll(method.GetParameters(), static one => one.ParameterType);
            var code = type.DefineMethod(
                method.Name, MethodAttributes.Public | MethodAttributes.Virtual, method.ReturnType, parameters)
                .GetILGenerator();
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

    private IEnumerable<Task> Steps(object?[] row, Stack<Func<Task>> cleanups)
    {
        if (_unknown is not null)
        {
            throw TestFrameworks.Needs(_unknown);
        }

        foreach (var step in _beforeInstance.SelectMany(scope => Enter(scope, instance: null, cleanups)))
        {
            yield return step;
        }

        var instance = _method.IsStatic ? null : Create(cleanups);
        if (instance?.IsA($"{TUnit}Interfaces.IAsyncInitializer") == true)
        {
            yield return (Task)instance.Call("InitializeAsync");
        }

        foreach (var step in Enter(_ofTest, instance, cleanups))
        {
            yield return step;
        }

        var (method, arguments) = TheoryArguments.Fit(_method, row);
        yield return _timeout is { } timeout
            ? Task.Run(() => CallAsync(method, instance, arguments)).WaitAsync(timeout)
            : CallAsync(method, instance, arguments);
    }

    private IEnumerable<Task> Enter(Scope scope, object? instance, Stack<Func<Task>> cleanups)
    {
        scope.After.ForEach(method => cleanups.Push(() => CallAsync(method, instance, [])));
        return scope.Before.Select(method => CallAsync(method, instance, []));
    }

    private Task CallAsync(MethodInfo method, object? instance, object?[] arguments) =>
        instance is null && !method.IsStatic
            ? Task.CompletedTask
            : TestCompletion.AwaitAsync(method, () =>
                method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, Complete(method, arguments), null));

    private object Create(Stack<Func<Task>> cleanups)
    {
        var constructor = _type.GetConstructors(Declared & ~BindingFlags.Static)
            .MinBy(static one => (!one.IsPublic, one.GetParameters().Length))
            ?? throw TestFrameworks.Needs($"an instance of {_type}");
        var made = constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, Complete(constructor, []), null);
        SharedAccess.Made(made);
        if (_type.GetProperty("TestContext") is { CanWrite: true } context)
        {
            context.SetValue(made, ArgumentOf(context.PropertyType));
        }

        // MSTest calls both interfaces, and TUnit one.
        if (made is IDisposable disposable
            && (made is not IAsyncDisposable || _type.GetCustomAttributes().Any(
                static one => one.IsA($"{MSTest}TestClassAttribute"))))
        {
            cleanups.Push(() =>
            {
                disposable.Dispose();
                return Task.CompletedTask;
            });
        }

        if (made is IAsyncDisposable asynchronous)
        {
            cleanups.Push(() => asynchronous.DisposeAsync().AsTask());
        }

        return made;
    }

    /// <summary>Adds the arguments that the framework passes.</summary>
    private object?[] Complete(MethodBase method, object?[] arguments) =>
    [
        .. arguments,
        .. method.GetParameters().Skip(arguments.Length).Select(one => ArgumentOf(one.ParameterType)
            ?? (one.IsOptional
                ? Type.Missing
                : throw TestFrameworks.Needs($"the argument {one.Name} of {CodeNames.Of(method)}"))),
    ];

    private object? ArgumentOf(Type type)
    {
        if (type.FullName != $"{MSTest}TestContext")
        {
            return type == typeof(CancellationToken) ? CancellationToken.None : null;
        }

        var made = Contexts.GetOrAdd(type, DeriveContext).New();
        made.GetType().GetField("properties")?.SetValue(
            made,
            new Dictionary<string, object?>(_parameters.Select(one => KeyValuePair.Create(one.Key, (object?)one.Value)))
            {
                ["TestName"] = _method.Name,
                ["FullyQualifiedTestClassName"] = _type.FullName,
                ["DeploymentDirectory"] = AppContext.BaseDirectory,
                ["TestRunDirectory"] = Path.GetTempPath(),
                ["TestResultsDirectory"] = Path.GetTempPath(),
            });
        return made;
    }

    /// <summary>The methods of a class that run before and after something, those of base classes first.</summary>
    private sealed record Scope(List<MethodInfo> Before, List<MethodInfo> After)
    {
        public static Scope Of(Type type, Role before, Role after) => new(Hooks(type, before), Hooks(type, after));

        /// <summary>Hooks of the assembly are not inherited: they would run once for each derived class.</summary>
        private static List<MethodInfo> Hooks(Type? type, Role role) => type is null || type == typeof(object) ? [] :
        [
            .. (role is Role.BeforeAssembly or Role.AfterAssembly ? [] : Hooks(type.BaseType, role))
                .Concat(type.GetMethods(Declared).Where(method => Find(method, role) is not null))
                .DistinctBy(static method => method.GetBaseDefinition()),
        ];
    }
}
