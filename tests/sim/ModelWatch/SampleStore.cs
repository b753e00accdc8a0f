using Vigil.Model;
using Xunit;
using static Vigil.Model.WatchResponse;

namespace Vigil.Tests.Sim.ModelWatch;

/// <summary>A store for the tests of the rules. Revision 2 puts a, 3 puts a and b, 4 deletes a, and 5 puts c.</summary>
public abstract class SampleStore
{
    private protected SampleStore()
    {
        Store.Apply(Put("a", "1"));
        Store.Apply(new TxnRequest { Success = [Put("a", "2"), Put("b", "2")] });
        Store.Apply(new DeleteRangeRequest(KeyRange.Of(Blob.Utf8("a"))));
        Store.Apply(Put("c", "3"));
    }

    private protected static WatchRequest FromNow { get; } = new(KeyRange.All);

    private protected static WatchRequest FromStart { get; } = FromNow with { StartRevision = 2 };

    private protected ModelStore Store { get; } = new();

    private protected static PutRequest Put(string key, string value) => new(Blob.Utf8(key), Blob.Utf8(value));

    /// <summary>Asserts that a check throws for a rule, and that its message has a text.</summary>
    private protected static void Violates(WatchRule rule, string text, Action check)
    {
        var violation = Assert.Throws<WatchViolationException>(check);
        Assert.Equal(rule, violation.Rule);
        Assert.Contains(text, violation.Message, StringComparison.Ordinal);
    }

    private protected void Compact(params long[] revisions) => Array.ForEach(
        revisions, revision => Assert.IsType<CompactResponse>(Store.Apply(new CompactRequest(revision))));

    /// <summary>Returns a change as an event without its previous pair.</summary>
    private protected WatchEvent EventAt(long revision, int sub = 0) =>
        new(Store.ChangesAt(revision)[sub].Type, Store.ChangesAt(revision)[sub].Kv, PrevKv: null);

    /// <summary>Returns a response with all changes of some revisions.</summary>
    private protected Events EventsOf(params long[] revisions) => new(
        Store.Revision,
        [.. revisions.SelectMany(Store.ChangesAt).Select(change => EventAt(change.Revision, change.Sub))]);

    /// <summary>Returns a correct snapshot of revision 5.</summary>
    private protected Snapshot LastSnapshot() => new(5, [EventAt(3, sub: 1).Kv, EventAt(5).Kv]);
}
