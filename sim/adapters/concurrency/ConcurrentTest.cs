using System.Runtime.CompilerServices;
using Vigil.Sim.Control;

namespace Vigil.Sim.Concurrency;

/// <summary>
/// Represents the declaration of a concurrent test: the operations to call and how to check their results.
/// </summary>
/// <remarks>
/// A declaration is immutable. Each method that configures the test returns a new declaration. The test generates
/// scenarios. A scenario consists of sequential calls, then concurrent calls on several threads, and then more
/// sequential calls.
/// </remarks>
/// <typeparam name="T">The type under test.</typeparam>
public sealed partial class ConcurrentTest<T>
    where T : notnull
{
    private const int MaxCallsPerThread = 5;
    private const int MaxSequentialCalls = 50;

    private readonly Type? _modelType;

    internal ConcurrentTest(Specification specification, Type? modelType = null) =>
        (Specification, _modelType) = (specification, modelType);

    /// <summary>The declaration without its type parameter.</summary>
    internal Specification Specification { get; }

    /// <summary>
    /// Restricts the most recently declared operation to one thread, such as the reader of a single-consumer queue.
    /// </summary>
    /// <remarks>Operations that are restricted to the same thread never overlap.</remarks>
    /// <param name="thread">The number of the thread, from 1 to 3.</param>
    public ConcurrentTest<T> OnThread(int thread)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(thread, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(thread, Specification.MaxThreads);
        return ChangeLast(operation => operation with { Thread = thread });
    }

    /// <summary>Declares an operation that runs alone at the end of each scenario, to read the state.</summary>
    /// <param name="operation">Returns the state to compare. It does not need to be thread-safe.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Finally<TResult>(
        Func<T, TResult> operation, [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name).ChangeLast(static last => last with { IsFinal = true });

    /// <summary>Compares results with a sequential model instead of with the class itself.</summary>
    /// <typeparam name="TModel">
    /// The type of the model. Unless it is a <typeparamref name="T"/>, each operation needs <see cref="ModeledBy"/>.
    /// </typeparam>
    /// <param name="create">Creates a new model. The model does not need to be thread-safe.</param>
    public ConcurrentTest<T> WithModel<TModel>(Func<TModel> create)
        where TModel : notnull
    {
        ArgumentNullException.ThrowIfNull(create);
        return new ConcurrentTest<T>(Specification with { CreateModel = () => create() }, typeof(TModel));
    }

    /// <summary>Declares the equivalent of the most recently declared operation on the model.</summary>
    /// <param name="operation">
    /// A lambda with explicit parameter types, which takes the model and then the arguments of the operation:
    /// <c>(Queue&lt;int&gt; model, int item) => model.Enqueue(item)</c>.
    /// </param>
    public ConcurrentTest<T> ModeledBy(Delegate operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        return ChangeLast(last => last with { Model = new Function(operation) });
    }

    /// <summary>Sets the maximum numbers of calls in a scenario.</summary>
    /// <param name="before">The maximum number of calls before the threads start, from 0 to 50.</param>
    /// <param name="perThread">The maximum number of calls on each thread, from 1 to 5.</param>
    /// <param name="after">The maximum number of calls after the threads end, from 0 to 50.</param>
    public ConcurrentTest<T> WithMaxCalls(int before = 3, int perThread = 3, int after = 3)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(before);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(before, MaxSequentialCalls);
        ArgumentOutOfRangeException.ThrowIfLessThan(perThread, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(perThread, MaxCallsPerThread);
        ArgumentOutOfRangeException.ThrowIfNegative(after);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(after, MaxSequentialCalls);
        return With(Specification with { MaxCalls = (before, perThread, after) });
    }

    /// <summary>Makes every difference from the sequential orders fail the test, which is the default.</summary>
    public ConcurrentTest<T> Strict() => With(Specification with { Allowed = Differences.None });

    /// <summary>Allows differences that are correct for the class, in addition to those allowed before.</summary>
    /// <param name="differences">The differences that don't fail the test.</param>
    public ConcurrentTest<T> Allow(Differences differences) =>
        With(Specification with { Allowed = Specification.Allowed | differences });

    /// <summary>Declares that the test looks only for hangs, exceptions, data races and failed assertions.</summary>
    /// <remarks>Returned values aren't compared. Any other test that compares no value fails.</remarks>
    public ConcurrentTest<T> WithoutValues() => With(Specification with { IgnoresValues = true });

    /// <summary>Checks that the operations are linearizable, in generated scenarios and schedules.</summary>
    /// <remarks>
    /// The results of the calls must match some sequential order in which a call that ended before another call
    /// started comes first. Exceptions, cancellations and calls that never return count as results.
    /// </remarks>
    /// <param name="test">The name of the calling test. The compiler supplies this value.</param>
    /// <exception cref="ControlledTestFailedException">The search found a failure.</exception>
    /// <exception cref="ControlledTestException">The race finder does not support the test.</exception>
    public Task CheckAsync([CallerMemberName] string test = "") => SimulatedHost.CheckAsync(Validate(), test);

    /// <summary>Checks an invariant instead of linearizability.</summary>
    /// <remarks>
    /// The invariant is checked after the threads end and after the last call. Return values are not compared.
    /// Exceptions and calls that never return must still match some sequential order.
    /// </remarks>
    /// <param name="invariant">Returns whether the state of the instance is valid.</param>
    /// <param name="name">The name of the invariant in reports; its source text by default.</param>
    /// <param name="test">The name of the calling test. The compiler supplies this value.</param>
    /// <inheritdoc cref="CheckAsync" path="/exception"/>
    public Task CheckInvariantAsync(
        Func<T, bool> invariant,
        [CallerArgumentExpression(nameof(invariant))] string name = "",
        [CallerMemberName] string test = "")
    {
        ArgumentNullException.ThrowIfNull(invariant);
        var specification = Validate() with { Invariant = (name, instance => invariant((T)instance)) };
        return SimulatedHost.CheckAsync(specification, test);
    }

    /// <summary>Checks an invariant that is written with assertions.</summary>
    /// <param name="invariant">Throws an exception if the state of the instance is invalid.</param>
    /// <param name="name">The name of the invariant in reports; its source text by default.</param>
    /// <param name="test">The name of the calling test. The compiler supplies this value.</param>
    /// <inheritdoc cref="CheckInvariantAsync(Func{T, bool}, string, string)" path="/remarks"/>
    public Task CheckInvariantAsync(
        Action<T> invariant,
        [CallerArgumentExpression(nameof(invariant))] string name = "",
        [CallerMemberName] string test = "")
    {
        ArgumentNullException.ThrowIfNull(invariant);
        if (invariant.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
        {
            throw new ArgumentException(
                "An invariant cannot be async. Wait for its task with .Result, which is safe here.", nameof(invariant));
        }

        return CheckInvariantAsync(Holds, name, test);

        bool Holds(T instance)
        {
            invariant(instance);
            return true;
        }
    }

    /// <summary>Checks linearizability on real threads, which can also show the effects of weak memory.</summary>
    /// <remarks>A failure is not shrunk and cannot be replayed. No call may block forever.</remarks>
    /// <param name="scenarios">The number of scenarios.</param>
    /// <param name="seed">The seed of the first scenario.</param>
    /// <exception cref="ConcurrencyException">A scenario failed.</exception>
    public Task CheckOnRealThreadsAsync(int scenarios = 1000, int seed = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(scenarios, 1);
        return RealHost.CheckAsync(Validate(), scenarios, seed);
    }

    private ConcurrentTest<T> With(Specification specification) => new(specification, _modelType);

    private ConcurrentTest<T> ChangeLast(Func<Operation, Operation> change, [CallerMemberName] string caller = "") =>
        Specification.Operations is [.., var last] all
            ? With(Specification with { Operations = [.. all.SkipLast(1), change(last)] })
            : throw new InvalidOperationException($"{caller} applies to the last operation. Call Operation first.");

    private Specification Validate()
    {
        if (Specification.Operations.All(static operation => operation.IsFinal))
        {
            throw new InvalidOperationException("The test has no operations. Declare at least one with Operation.");
        }

        foreach (var operation in Specification.Operations)
        {
            operation.ValidateModel(_modelType);
            if (operation.TakenResult is { } type && !Specification.Operations.Any(other => other.Produces(type)))
            {
                throw new InvalidOperationException(
                    $"`{operation.Source}` takes a {type.Name}, but no operation returns that type. Declare one.");
            }
        }

        return Specification;
    }
}
