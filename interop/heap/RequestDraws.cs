using System.Reflection;
using Vigil.Core;

namespace Vigil.Interop.Heap;

/// <summary>Draws requests for the keys that a case has written.</summary>
/// <remarks>The options are found by reflection, so an option that is added to the API is drawn too.</remarks>
internal sealed class RequestDraws(HeapCase test, Func<long> currentRevision)
{
    /// <summary>The prefix of all keys that requests may change.</summary>
    public const string Prefix = "k/";

    private readonly List<Batch> _batches = [];

    /// <summary>The leases that many keys may share.</summary>
    public List<long> Leases { get; } = [];

    public IReadOnlyList<Batch> Batches => _batches;

    /// <summary>Notes keys that are about to be written, and returns the function that names them.</summary>
    public Func<int, string> Add(long count, int keyBytes, Bytes value, int valueBytes)
    {
        _batches.Add(new Batch($"{Prefix}{_batches.Count}/", count, keyBytes, value, valueBytes));
        return _batches[^1].Key;
    }

    public string Key() => Key(DrawBatch());

    public KeyRange Range() => test.Between(1, 6) switch
    {
        1 => KeyRange.Prefix(DrawBatch().Prefix),
        2 => KeyRange.Prefix(Prefix),
        3 or 4 => KeyRange.Prefix($"{DrawBatch().Prefix}{test.Between(1, 255):x}"),
        _ => Key(),
    };

    /// <summary>Draws the number of an option, which is often the default.</summary>
    public long Number(string option) => option.ToUpperInvariant() switch
    {
        "ID" or "LEASE" => Leases.Count > 0 && test.Chance(75) ? test.OneOf(Leases) : 0,
        "STARTREVISION" or "START_REVISION" when test.Chance(75) => test.Between(1, currentRevision()),
        _ when test.Chance(80) => 0,
        var name when name.Contains("REV", StringComparison.Ordinal) =>
            currentRevision() + 1 - test.Between(1, currentRevision()),
        _ => test.Between(1, 1_000_000),
    };

    /// <summary>Draws a request with at most a number of operations in each branch.</summary>
    public Op Op(int maxOps) => Shape(maxOps)();

    /// <summary>Sets each option of a request that is a flag, a number or an enumeration.</summary>
    public T WithOptions<T>(T request)
        where T : class
    {
        foreach (var option in request.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            var value = option.PropertyType switch
            {
                var type when type == typeof(bool) => test.Chance(30),
                var type when type == typeof(long) => Number(option.Name),
                { IsEnum: true } type => test.OneOf([.. Enum.GetValues(type).Cast<object>()]),
                _ => option.GetValue(request),
            };
            option.SetValue(request, value);
        }

        return request;
    }

    /// <summary>Draws a kind of operation with its options. Each call of the result draws its keys.</summary>
    private Func<Op> Shape(int maxOps)
    {
        var (batch, put) = (DrawBatch(), WithOptions(new PutOp(default, default)));
        var (read, delete) = (WithOptions(new RangeOp(default)), WithOptions(new DeleteRangeOp(default)));
        put = put with { Value = put.IgnoreValue ? default : batch.Value, Lease = put.IgnoreLease ? 0 : put.Lease };
        return maxOps > 1 && test.Chance(50) ? () => Txn(maxOps)
            : test.Chance(50) ? () => read with { Range = Range() }
            : test.Chance(70) ? () => put with { Key = Key(batch) }
            : () => delete with { Range = Range() };
    }

    private TxnOp Txn(int maxOps)
    {
        var count = test.Between(1, maxOps);
        return new TxnOp([.. Enumerable.Range(0, test.Between(1, count + 1) - 1).Select(Compare)], Branch(), Branch());

        // Puts of the same key would only be rejected.
        Op[] Branch() =>
        [
            .. Enumerable.Repeat(Shape(maxOps / count / 2), count).Select(static draw => draw())
                .DistinctBy(static op => op is PutOp put ? put.Key : (object)op),
        ];
    }

    private Compare Compare(int place)
    {
        var compare = WithOptions(new Compare(Range(), default, default));
        return compare.Target == CompareTarget.Value || test.Chance(50)
            ? compare with { Target = CompareTarget.Value, Number = 0, Value = DrawBatch().Value }
            : compare;
    }

    private Batch DrawBatch() => test.OneOf(_batches);

    private string Key(Batch batch) => batch.Key(test.Between(1, batch.Count) - 1);

    /// <param name="Prefix">The prefix of the keys.</param>
    /// <param name="Count">The number of keys.</param>
    /// <param name="KeyBytes">The length to which the keys are padded.</param>
    /// <param name="Value">The value of later puts.</param>
    /// <param name="ValueBytes">The length of the longest value.</param>
    internal sealed record Batch(string Prefix, long Count, int KeyBytes, Bytes Value, int ValueBytes)
    {
        public string Key(int number) => $"{Prefix}{number % Count:x}/".PadRight(KeyBytes);
    }
}
