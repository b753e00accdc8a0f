namespace Vigil.Sim.Control.Search;

/// <summary>Finds the declared operations that pass only because their results say nothing.</summary>
internal sealed class OperationWarnings
{
    /// <summary>With fewer calls, a correct declaration can always throw by chance.</summary>
    private const int MinCalls = 20;

    /// <summary>The exception is null once a call has returned.</summary>
    private readonly SortedDictionary<string, (int Calls, string? Exception)> _operations = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _opaqueTypes = new(StringComparer.Ordinal);

    /// <summary>Records a call.</summary>
    public void Record(EndedCall call)
    {
        var (calls, earlier) = _operations.GetValueOrDefault(call.Operation, (0, call.Exception));
        _operations[call.Operation] = (calls + 1, call.Exception is null ? null : earlier);
        if (call.OpaqueType is { } type)
        {
            _opaqueTypes.Add(type);
        }
    }

    /// <summary>Returns the text to append to the result line; empty if there is no warning.</summary>
    public string Describe()
    {
        var throwing = _operations
            .Where(static operation => operation.Value is { Calls: >= MinCalls, Exception: not null })
            .Select(static operation => $"; every call of `{operation.Key}` threw ({operation.Value.Exception})");
        var opaque = _opaqueTypes.Select(static type => $"; a returned {type} was compared only by its type");
        return string.Concat(throwing.Concat(opaque));
    }
}
