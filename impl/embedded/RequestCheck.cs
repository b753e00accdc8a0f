using System.Runtime.CompilerServices;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Validates the arguments of a <see cref="VigilStore"/>.</summary>
internal static class RequestCheck
{
    /// <summary>The maximum size of the keys and values of one request. A request is one entry of the WAL.</summary>
    public const int MaxBytes = 64 << 20;

    /// <summary>Returns a request that is complete, has no empty key and is not too large.</summary>
    public static T Valid<T>(T request, [CallerArgumentExpression(nameof(request))] string name = "")
        where T : Op
    {
        ArgumentNullException.ThrowIfNull(request, name);
        var bytes = Measure(request, name);
        return bytes <= MaxBytes
            ? request
            : throw new ArgumentException(
                $"The request has {bytes} bytes of keys and values, and the limit is {MaxBytes}. Split the data.",
                name);
    }

    /// <summary>Returns a key that is not empty.</summary>
    public static Bytes ValidKey(Bytes key, [CallerArgumentExpression(nameof(key))] string name = "") => key.IsEmpty
        ? throw new ArgumentException("A key must not be empty. Use KeyRange.All to select all keys.", name)
        : key;

    /// <summary>Checks that a watch has a start and can deliver events.</summary>
    public static void CheckWatch(StoreWatchOptions options, string name)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegative(options.StartRevision);
        ValidKey(options.Range.Key, name);
        Client.SavedPosition.Check(options.CursorStore, options.CursorName);
        if (options.Range.IsEmpty)
        {
            throw new ArgumentException($"The range {options.Range} is empty: its end must be above its key.", name);
        }
    }

    private static long Measure(Op op, string name) => op switch
    {
        PutOp put => (long)ValidKey(put.Key, name).Length + put.Value.Length,
        DeleteRangeOp delete => Measure(delete.Range, name),
        RangeOp read => Measure(read.Range, name),
        TxnOp txn => Measure(txn, name),
        _ => throw new ArgumentException($"{op.GetType()} is not a put, a delete, a range or a transaction.", name),
    };

    private static long Measure(TxnOp txn, string name) =>
        txn.Compares.Sum(compare => Measure(compare, name))
        + txn.Success.Concat(txn.Failure).Sum(op => Measure(op, name));

    private static long Measure(Compare compare, string name)
    {
        var problem = compare switch
        {
            _ when !Enum.IsDefined(compare.Target) || !Enum.IsDefined(compare.Result) =>
                "has an undefined target or operator. Use a defined CompareTarget and CompareResult",
            { Target: CompareTarget.Value, Number: not 0 } =>
                "sets Number, which the target Value ignores. Set Value, which is compared byte by byte",
            { Target: not CompareTarget.Value, Value.IsEmpty: false } =>
                $"sets Value, which the target {compare.Target} ignores. Set Number instead",
            _ => null,
        };
        return problem is null
            ? Measure(compare.Range, name) + compare.Value.Length
            : throw new ArgumentException($"The comparison of {compare.Range} {problem}.", name);
    }

    private static long Measure(KeyRange range, string name) =>
        (long)ValidKey(range.Key, name).Length + range.End.Length;
}
