using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.ModelWatch;

/// <summary>The short check of each guarantee can fail without the rest of the oracle.</summary>
public sealed class GuaranteeCheckTests
{
    private static readonly Blob Key = Blob.Utf8("a");
    private readonly HistoryRecorder _history = new(new StateClock());

    [Fact]
    public void A_skipped_revision_is_a_gap()
    {
        Put(revision: 2);
        Put(revision: 3);
        Deliver(start: 2, revision: 3);

        AssertViolates(Law.Reliable);
    }

    [Fact]
    public void Events_of_a_compacted_revision_are_a_missing_error()
    {
        Put(revision: 2);
        Put(revision: 3);
        _history.Return(_history.Invoke(0, new CompactRequest(3)), Outcome.Ok(new CompactResponse(3)));
        Deliver(start: 2, revision: 2);

        AssertViolates(Law.CompactionError);
    }

    [Fact]
    public void A_later_put_needs_a_higher_revision()
    {
        Put(revision: 3);
        Put(revision: 2);

        AssertViolates(Law.LinearizableRevisions);
    }

    private void Put(long revision) =>
        _history.Return(_history.Invoke(0, new PutRequest(Key, Key)), Outcome.Ok(new PutResponse(revision, null)));

    private void Deliver(long start, long revision) => _history.Events(
        _history.StartWatch(0, new WatchRequest(KeyRange.All) { StartRevision = start }),
        revision,
        [new WatchEvent(ChangeType.Put, new KeyValue(Key, Key, 2, revision, revision - 1), PrevKv: null)]);

    private void AssertViolates(Law law) => Assert.Same(
        law, Assert.Single(Guarantee.FindViolations(_history.Finish(null, converged: false), hasOneMember: true)).Law);
}
