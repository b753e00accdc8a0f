using System.Collections;
using System.Reflection;

namespace Vigil.Sim.Concurrency.Results;

/// <summary>Turns a returned value into a result. A sequence is enumerated as a part of its call.</summary>
/// <param name="host">Runs the calls.</param>
/// <param name="instance">The instance under test.</param>
/// <param name="hasTypes">Whether the types of numbers are compared.</param>
internal sealed class ResultReader(IScenarioHost host, object instance, bool hasTypes)
{
    /// <summary>Other threads can run before this many items. A changed collection shows at the next item.</summary>
    private const int PreemptedItems = 2;

    private static readonly MethodInfo ReadAllMethod =
        typeof(ResultReader).GetMethod(nameof(ReadAllAsync), BindingFlags.NonPublic | BindingFlags.Static)
        ?? throw new MissingMethodException(nameof(ResultReader), nameof(ReadAllAsync));

    /// <summary>Reads the result of a call that has returned.</summary>
    public async ValueTask<CallResult> ReadAsync(object? value)
    {
        if (value == Function.Void)
        {
            return CallResult.Void;
        }

        var firstStep = host.Steps;
        var items = value switch
        {
            null or IConvertible => null,
            IEnumerable sequence when host.PreemptsEnumerations => ReadWithPreemptions(sequence),
            IEnumerable sequence => host.Atomically(sequence.Cast<object?>().Take(ValueSnapshot.MaxItems).ToList),
            _ when StartReading(value) is { } reading => await reading,
            _ => null,
        };
        var isInterrupted = items is not null && host.Steps != firstStep;
        var result = host.Atomically(() => CallResult.Of(value, items, Snapshot));
        return result with { IsInterrupted = isInterrupted };

        ValueSnapshot Snapshot(bool callsGetters) => ValueSnapshot.Of(value, items, instance, hasTypes, callsGetters);
    }

    private static Task<List<object?>>? StartReading(object value) =>
        ValueSnapshot.FindInterface(value, "IAsyncEnumerable`1") is { } type
            ? ReadAllMethod.MakeGenericMethod(type.GenericTypeArguments).Invoke(null, [value]) as Task<List<object?>>
            : null;

    private static Task<List<object?>> ReadAllAsync<T>(IAsyncEnumerable<T> sequence) =>
        sequence.Take(ValueSnapshot.MaxItems).Select(static item => (object?)item).ToListAsync().AsTask();

    private List<object?> ReadWithPreemptions(IEnumerable sequence)
    {
        var items = new List<object?>();
        var enumerator = sequence.GetEnumerator();
        using var disposable = enumerator as IDisposable;
        while (items.Count < ValueSnapshot.MaxItems)
        {
            if (items.Count < PreemptedItems && sequence is not Array)
            {
                host.PreemptEnumeration();
            }

            if (!enumerator.MoveNext())
            {
                break;
            }

            items.Add(enumerator.Current);
        }

        return items;
    }
}
