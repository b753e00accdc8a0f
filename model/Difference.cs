namespace Vigil.Model;

/// <summary>Names the first field in which a value differs from the model's. Null means that they are equal.</summary>
internal static class Difference
{
    /// <summary>Compares two responses, and returns a clause such as "Kvs[1].Version is 3 instead of 2".</summary>
    public static string? Of(Response expected, Response actual) => Of("the response", expected, actual);

    /// <summary>Compares two pairs that have a name.</summary>
    public static string? Of(string name, KeyValue? expected, KeyValue? actual) =>
        expected == actual ? null
        : expected is null || actual is null ? Field(name, expected, actual)
        : $"{name}." + (Of("Key", expected.Key, actual.Key)
            ?? Field("ModRevision", expected.ModRevision, actual.ModRevision)
            ?? Field("CreateRevision", expected.CreateRevision, actual.CreateRevision)
            ?? Field("Version", expected.Version, actual.Version)
            ?? Field("Lease", expected.Lease, actual.Lease)
            ?? Of("Value", expected.Value, actual.Value));

    /// <summary>Compares two lists of pairs that have a name.</summary>
    public static string? Of(string name, IReadOnlyList<KeyValue> expected, IReadOnlyList<KeyValue> actual) =>
        Items(name, expected, actual, Of);

    private static string? Of(string name, Response? expected, Response? actual)
    {
        if (expected is null || actual is null || expected.GetType() != actual.GetType())
        {
            return Field(name, expected, actual);
        }

        return (expected, actual) switch
        {
            _ when expected.Revision != actual.Revision => In(Field("Revision", expected.Revision, actual.Revision)),
            (PutResponse one, PutResponse other) => In(Of("PrevKv", one.PrevKv, other.PrevKv)),
            (DeleteRangeResponse one, DeleteRangeResponse other) =>
                In(Of("PrevKvs", one.PrevKvs, other.PrevKvs) ?? Field("Deleted", one.Deleted, other.Deleted)),
            (RangeResponse one, RangeResponse other) => In(Of("Kvs", one.Kvs, other.Kvs)
                ?? Field("Count", one.Count, other.Count)
                ?? Field("More", one.More, other.More)),
            (TxnResponse one, TxnResponse other) => In(Field("Succeeded", one.Succeeded, other.Succeeded)
                ?? Items("Responses", one.Responses, other.Responses, OfInner)),
            _ => Field(name, expected, actual),
        };

        string? In(string? field) => field is null ? null : $"in {name}, {field}";
    }

    /// <summary>etcd sends a nested transaction with an empty header.</summary>
    private static string? OfInner(string name, Response? expected, Response? actual) =>
        Of(name, expected is TxnResponse txn && actual?.Revision == 0 ? txn with { Revision = 0 } : expected, actual);

    private static string? Of(string name, Blob expected, Blob actual) => expected == actual
        ? null
        : $"{name} is '{actual.ToBrief()}' instead of '{expected.ToBrief()}',"
            + $" from byte {expected.Span.CommonPrefixLength(actual.Span)} on";

    private static string? Items<T>(
        string name, IReadOnlyList<T> expected, IReadOnlyList<T> actual, Func<string, T?, T?, string?> compare)
        where T : class
    {
        for (var i = 0; i < Math.Max(expected.Count, actual.Count); i++)
        {
            var (one, other) = (expected.ElementAtOrDefault(i), actual.ElementAtOrDefault(i));
            if (!Equals(one, other) && compare($"{name}[{i}]", one, other) is { } difference)
            {
                return difference;
            }
        }

        return null;
    }

    private static string? Field<T>(string name, T expected, T actual) =>
        EqualityComparer<T>.Default.Equals(expected, actual)
            ? null
            : $"{name} is {actual?.ToString() ?? "missing"} instead of {expected?.ToString() ?? "missing"}";
}
