using Vigil.Model;

namespace Vigil.Properties.Store;

/// <summary>
/// Requests whose revisions are relative to the newest one, so that they keep their meaning when others are removed.
/// </summary>
/// <param name="Requests">The requests, as if the store were at revision <see cref="Newest"/> before each.</param>
internal sealed record RequestSequence(Request[] Requests)
{
    /// <summary>The number that stands for the store's revision.</summary>
    public const int Newest = 1000;

    /// <summary>Each request with its true revisions, and what the model makes of it.</summary>
    public IEnumerable<(Request Request, StepResult Step)> OnModel()
    {
        var state = State.Initial;
        foreach (var relative in Requests)
        {
            var request = Shift(relative, state.Revision - Newest);
            var step = state.Step(request);
            state = step.Next;
            yield return (request, step);
        }
    }

    /// <summary>The requests with their true revisions.</summary>
    public override string ToString() => Records.Describe(OnModel().Select(sent => sent.Request).ToList());

    private static Request Shift(Request request, long by) => request switch
    {
        CompactRequest compact => new CompactRequest(compact.Revision + by),
        RangeRequest range => range with
        {
            Revision = Shift(range.Revision, by),
            MinModRevision = Shift(range.MinModRevision, by),
            MaxModRevision = Shift(range.MaxModRevision, by),
            MinCreateRevision = Shift(range.MinCreateRevision, by),
            MaxCreateRevision = Shift(range.MaxCreateRevision, by),
        },
        TxnRequest txn => new TxnRequest
        {
            Compares = [.. txn.Compares.Select(compare => compare.Target is CompareTarget.Version or CompareTarget.Lease
                ? compare
                : compare with { Number = compare.Number + by })],
            Success = [.. txn.Success.Select(inner => (KvRequest)Shift(inner, by))],
            Failure = [.. txn.Failure.Select(inner => (KvRequest)Shift(inner, by))],
        },
        _ => request,
    };

    private static long Shift(long revision, long by) => revision == 0 ? 0 : revision + by;
}
