using System.Reflection;
using System.Runtime.ExceptionServices;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.Control.Tests;

/// <summary>
/// An unmodified xunit test. It runs as in xunit: with a new instance, its fixtures, and their cleanup.
/// </summary>
/// <param name="Type">Its class.</param>
/// <param name="Method">Its method.</param>
/// <param name="Arguments">The arguments of a theory; empty for a fact.</param>
internal sealed record TestCase(Type Type, MethodInfo Method, object?[] Arguments)
{
    /// <summary>The arguments of a theory's row in brackets, unique within the theory; empty for a fact.</summary>
    public string Row { get; init; } = "";

    /// <summary>The exception that prevented the rows of the theory from being created; null for most tests.</summary>
    public Exception? Failure { get; init; }

    /// <summary>The fixtures to create before the test, in this order.</summary>
    public IReadOnlyList<Type> Fixtures { get; init; } = [];

    /// <summary>The name of the test as filters know it, with the arguments of a theory.</summary>
    public string Name => $"{Type.FullName}.{Method.Name}{Row}";

    /// <summary>Runs the test once, and throws what the test throws.</summary>
    public async Task RunAsync()
    {
        if (Failure is not null)
        {
            ExceptionDispatchInfo.Throw(Failure);
        }

        List<object> fixtures = [];
        object? test = null;
        try
        {
            foreach (var fixture in Fixtures)
            {
                fixtures.Add(await BeginAsync(Create(fixture, fixtures)));
            }

            if (!Method.IsStatic)
            {
                test = await BeginAsync(Create(Type, fixtures));
            }

            await TestCompletion.AwaitAsync(Method, () => Invoke(Method, test, Arguments));
        }
        finally
        {
            // Later objects may depend on earlier ones.
            foreach (var one in fixtures.Append(test).OfType<object>().Reverse())
            {
                await EndAsync(one);
            }
        }
    }

    private static object Create(Type type, List<object> fixtures)
    {
        var constructor = type.GetConstructors().Single();
        var arguments = constructor.GetParameters().Select(parameter =>
            fixtures.Find(parameter.ParameterType.IsInstanceOfType)
            ?? (parameter.ParameterType is { IsInterface: true, Name: "ITestOutputHelper" or "IMessageSink" }
                ? SilentOutput.Of(parameter.ParameterType)
                : throw new NotSupportedException(
                    $"{type} needs a {parameter.ParameterType}, which only xunit's own runner provides.")));
        var made = Invoke(constructor, null, [.. arguments])
            ?? throw new InvalidOperationException($"{type} can't be created.");
        SharedAccess.Made(made);
        return made;
    }

    private static async Task<object> BeginAsync(object one)
    {
        if (LifetimeOf(one)?.GetMethod("InitializeAsync") is { } initialize)
        {
            await TestCompletion.AwaitAsync(initialize.Invoke(one, null));
        }

        return one;
    }

    private static async Task EndAsync(object one)
    {
        if (LifetimeOf(one)?.GetMethod("DisposeAsync") is { } dispose)
        {
            await TestCompletion.AwaitAsync(dispose.Invoke(one, null));
        }
        else if (one is IAsyncDisposable asynchronous)
        {
            await asynchronous.DisposeAsync();
        }

        (one as IDisposable)?.Dispose();
    }

    private static Type? LifetimeOf(object one) =>
        Array.Find(one.GetType().GetInterfaces(), static type => type.FullName == "Xunit.IAsyncLifetime");

    /// <summary>Rethrows the exceptions of the called code unwrapped.</summary>
    private static object? Invoke(MethodBase method, object? on, object?[] arguments)
    {
        try
        {
            return method is ConstructorInfo constructor
                ? constructor.Invoke(arguments)
                : method.Invoke(on, arguments);
        }
        catch (TargetInvocationException failure) when (failure.InnerException is not null)
        {
            ExceptionDispatchInfo.Throw(failure.InnerException);
            throw;
        }
    }
}
