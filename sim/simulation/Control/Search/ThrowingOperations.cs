namespace Vigil.Sim.Control.Search;

/// <summary>Finds the declared operations that threw in every call of a search.</summary>
/// <remarks>Such an operation is linearizable, but its declaration is probably wrong.</remarks>
internal sealed class ThrowingOperations
{
    /// <summary>With fewer calls, a correct declaration can always throw by chance.</summary>
    private const int MinCalls = 20;

    /// <summary>The exception is null once a call has returned.</summary>
    private readonly SortedDictionary<string, (int Calls, string? Exception)> _operations = new(StringComparer.Ordinal);

    /// <summary>Records a call.</summary>
    /// <param name="operation">The name of the operation.</param>
    /// <param name="exception">The type name of the exception; null if the call returned.</param>
    public void Record(string operation, string? exception)
    {
        var (calls, earlier) = _operations.GetValueOrDefault(operation, (0, exception));
        _operations[operation] = (calls + 1, exception is null ? null : earlier);
    }

    /// <summary>Returns the text to append to the result line; empty if no operation always threw.</summary>
    public string Describe() => string.Concat(_operations
        .Where(static operation => operation.Value is { Calls: >= MinCalls, Exception: not null })
        .Select(static operation => $"; every call of `{operation.Key}` threw ({operation.Value.Exception})"));
}
