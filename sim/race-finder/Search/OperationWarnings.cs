namespace Vigil.Sim.RaceFinder;

/// <summary>Finds the declared operations that pass only because their results say nothing.</summary>
internal sealed class OperationWarnings
{
    /// <summary>With fewer calls, the results of a correct declaration can all be equal by chance.</summary>
    private const int MinCalls = 20;

    private const int MaxResultLength = 40;

    private const string OptOut = "or call WithoutValues if the test looks only for hangs, exceptions and assertions";

    private readonly SortedDictionary<string, Results> _operations = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _opaqueTypes = new(StringComparer.Ordinal);

    /// <summary>Why the test has compared nothing; null if it has compared values, or expects none.</summary>
    public string? Gap
    {
        get
        {
            var compared = _operations.Values.Where(static results => results.First.ExpectsValues).ToList();
            var hasVaried = compared.Exists(static results => results is { HasData: true, IsConstant: false });
            if (compared.Count == 0 || hasVaried)
            {
                return null;
            }

            return compared.Exists(static results => results.HasData)
                ? $"each operation always had the same result; reach other states with WithMaxCalls, {OptOut}"
                : $"no value was compared; return values from the operations, add Finally, {OptOut}";
        }
    }

    /// <summary>The parts of the results that were not compared.</summary>
    public IEnumerable<string> Advice => _opaqueTypes
        .Select(static type => $"a returned {type} was compared only by its type; return its data, or discard it");

    /// <summary>Records a call.</summary>
    public void Record(EndedCall call)
    {
        if (!_operations.TryGetValue(call.Operation, out var results))
        {
            _operations[call.Operation] = results = new Results(call);
        }

        results.Add(call);
        if (call is { ExpectsValues: true, OpaqueType: { } type })
        {
            _opaqueTypes.Add(type);
        }
    }

    /// <summary>Returns the text to append to the result line; empty if the results of all operations vary.</summary>
    public string Describe() => string.Concat(_operations.Values.Select(static results => results switch
    {
        { Calls: >= MinCalls, AlwaysThrew: true, First: var call } =>
            $"; every call of `{call.Operation}` threw ({call.Exception})",
        { IsConstant: true, HasData: true, First: { ExpectsValues: true, Result.Length: <= MaxResultLength } call } =>
            $"; every call of `{call.Operation}` returned {call.Result}",
        _ => "",
    }));

    /// <summary>A summary of the results of one operation.</summary>
    private sealed class Results(EndedCall first)
    {
        private bool _hasVaried;

        public EndedCall First => first;

        public int Calls { get; private set; }

        public bool AlwaysThrew { get; private set; } = true;

        public bool HasData { get; private set; }

        public bool IsConstant => Calls >= MinCalls && !_hasVaried;

        public void Add(EndedCall call)
        {
            Calls++;
            AlwaysThrew &= call.Exception is not null;
            HasData |= call.HasData;
            _hasVaried |= call.Result != first.Result;
        }
    }
}
