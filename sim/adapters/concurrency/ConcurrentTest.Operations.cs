using System.Runtime.CompilerServices;
using FsCheck;

namespace Vigil.Sim.Concurrency;

public sealed partial class ConcurrentTest<T>
{
    /// <summary>Declares an operation with no arguments.</summary>
    /// <param name="operation">Calls the instance. A returned task is awaited.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<TResult>(
        Func<T, TResult> operation, [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name);

    /// <summary>Declares an operation with no arguments and no result.</summary>
    /// <param name="operation">Calls the instance.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation(
        Action<T> operation, [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name);

    /// <summary>Declares a cancelable operation with no arguments.</summary>
    /// <param name="operation">
    /// Calls the instance with a token that may be canceled. A returned task is awaited.
    /// </param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<TResult>(
        Func<T, CancellationToken, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name);

    /// <summary>Declares a cancelable operation with no arguments and no result.</summary>
    /// <param name="operation">Calls the instance with a token that may be canceled.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation(
        Action<T, CancellationToken> operation, [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name);

    /// <summary>Declares an operation with one generated argument.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="operation">Calls the instance. A returned task is awaited.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, TResult>(
        Gen<T1> first,
        Func<T, T1, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first));

    /// <summary>Declares an operation with one generated argument and no result.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="operation">Calls the instance.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1>(
        Gen<T1> first, Action<T, T1> operation, [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first));

    /// <summary>Declares a cancelable operation with one generated argument.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="operation">
    /// Calls the instance with a token that may be canceled. A returned task is awaited.
    /// </param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, TResult>(
        Gen<T1> first,
        Func<T, T1, CancellationToken, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first));

    /// <summary>Declares a cancelable operation with one generated argument and no result.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="operation">Calls the instance with a token that may be canceled.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1>(
        Gen<T1> first,
        Action<T, T1, CancellationToken> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first));

    /// <summary>Declares an operation with two generated arguments.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="operation">Calls the instance. A returned task is awaited.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2, TResult>(
        Gen<T1> first,
        Gen<T2> second,
        Func<T, T1, T2, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second));

    /// <summary>Declares an operation with two generated arguments and no result.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="operation">Calls the instance.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2>(
        Gen<T1> first,
        Gen<T2> second,
        Action<T, T1, T2> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second));

    /// <summary>Declares a cancelable operation with two generated arguments.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="operation">
    /// Calls the instance with a token that may be canceled. A returned task is awaited.
    /// </param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2, TResult>(
        Gen<T1> first,
        Gen<T2> second,
        Func<T, T1, T2, CancellationToken, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second));

    /// <summary>Declares a cancelable operation with two generated arguments and no result.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="operation">Calls the instance with a token that may be canceled.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2>(
        Gen<T1> first,
        Gen<T2> second,
        Action<T, T1, T2, CancellationToken> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second));

    /// <summary>Declares an operation with three generated arguments.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="third">Generates the third argument.</param>
    /// <param name="operation">Calls the instance. A returned task is awaited.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2, T3, TResult>(
        Gen<T1> first,
        Gen<T2> second,
        Gen<T3> third,
        Func<T, T1, T2, T3, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second), Parameter.Of(third));

    /// <summary>Declares an operation with three generated arguments and no result.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="third">Generates the third argument.</param>
    /// <param name="operation">Calls the instance.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2, T3>(
        Gen<T1> first,
        Gen<T2> second,
        Gen<T3> third,
        Action<T, T1, T2, T3> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second), Parameter.Of(third));

    /// <summary>Declares a cancelable operation with three generated arguments.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="third">Generates the third argument.</param>
    /// <param name="operation">
    /// Calls the instance with a token that may be canceled. A returned task is awaited.
    /// </param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2, T3, TResult>(
        Gen<T1> first,
        Gen<T2> second,
        Gen<T3> third,
        Func<T, T1, T2, T3, CancellationToken, TResult> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second), Parameter.Of(third));

    /// <summary>Declares a cancelable operation with three generated arguments and no result.</summary>
    /// <param name="first">Generates the first argument.</param>
    /// <param name="second">Generates the second argument.</param>
    /// <param name="third">Generates the third argument.</param>
    /// <param name="operation">Calls the instance with a token that may be canceled.</param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> Operation<T1, T2, T3>(
        Gen<T1> first,
        Gen<T2> second,
        Gen<T3> third,
        Action<T, T1, T2, T3, CancellationToken> operation,
        [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name, Parameter.Of(first), Parameter.Of(second), Parameter.Of(third));

    /// <summary>Declares an operation that takes the result of an earlier call.</summary>
    /// <remarks>Each result is taken once. A call is skipped if the earlier call threw or returned null.</remarks>
    /// <param name="operation">
    /// A lambda with explicit parameter types: <c>(Pool pool, Lease lease) => pool.Return(lease)</c>.
    /// </param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> OperationOnResult<TTaken, TResult>(
        Func<T, TTaken, TResult> operation, [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name).ChangeLast(static last => last with { TakenResult = typeof(TTaken) });

    /// <summary>Declares an operation that takes the result of an earlier call, and has no result.</summary>
    /// <remarks>Each result is taken once. A call is skipped if the earlier call threw or returned null.</remarks>
    /// <param name="operation">
    /// A lambda with explicit parameter types: <c>(Pool pool, Lease lease) => pool.Return(lease)</c>.
    /// </param>
    /// <param name="name">The name in reports; the source text by default.</param>
    public ConcurrentTest<T> OperationOnResult<TTaken>(
        Action<T, TTaken> operation, [CallerArgumentExpression(nameof(operation))] string name = "") =>
        Add(operation, name).ChangeLast(static last => last with { TakenResult = typeof(TTaken) });

    private ConcurrentTest<T> Add(Delegate operation, string name, params Parameter[] parameters)
    {
        ArgumentNullException.ThrowIfNull(operation);
        var number = Specification.Operations.Count + 1;
        var source = string.IsNullOrWhiteSpace(name) ? $"Operation{number}" : name;
        var added = new Operation(source, new Function(operation), parameters) { Number = number };
        return With(Specification with { Operations = [.. Specification.Operations, added] });
    }
}
