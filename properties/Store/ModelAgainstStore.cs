using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Tests.Support;
using M = Vigil.Model;

namespace Vigil.Properties.Store;

/// <summary>The store gives the same answers as the reference model, field by field.</summary>
public sealed class ModelAgainstStore
{
    /// <summary>100 sequences of 400 requests.</summary>
    [SeededProperty(MaxTest = 100)]
    public Property The_store_agrees_with_the_model() => Prop.ForAll(Cases(requests: 400), Compare);

    /// <summary>
    /// Two sequences of 12,000 requests reach what only a long history has: many versions and many compactions.
    /// </summary>
    [SeededProperty(MaxTest = 2)]
    public Property The_store_agrees_with_the_model_over_a_long_history() =>
        Prop.ForAll(Cases(requests: 12_000), Compare);

    private static Arbitrary<Case> Cases(int requests) => RandomRequests.Sequence(requests)
        .Zip(Gen.Choose(1, 5), (sequence, scrubbed) => new Case(sequence, scrubbed))
        .Shrinking();

    private static Property Compare(Case test)
    {
        var store = new WatchableStore(new StoreOptions { ScrubRevisionsMax = test.ScrubRevisionsMax });
        var revision = M.State.Initial.Revision;
        foreach (var (request, step) in test.Requests.OnModel())
        {
            var expected = CoreModelBridge.Text(step.Response);
            var actual = CoreModelBridge.Send(store, request);
            if (expected != actual)
            {
                return false.Label($"{request}\nmodel: {expected}\nstore: {actual}");
            }

            revision = step.Next.Revision;
        }

        var snapshot = store.ReadSnapshot().Value;
        var copy = new WatchableStore(SnapshotFormat.Read(BytesOf(snapshot)));
        return (store.CurrentRevision == revision).Label("the revisions part")
            .And((copy.Hash().Value == store.Hash().Value).Label("a snapshot does not restore what was there"))
            .And((copy.ListLeases().Count == store.ListLeases().Count).Label("a snapshot loses leases"));
    }

    private static byte[] BytesOf(StoreSnapshot snapshot)
    {
        var bytes = new MemoryStream();
        foreach (var chunk in SnapshotFormat.Write(snapshot))
        {
            bytes.Write(chunk.Span);
        }

        return bytes.Length == SnapshotFormat.SizeOf(snapshot)
            ? bytes.ToArray()
            : throw new InvalidOperationException("The size that was announced is not the size.");
    }

    private sealed record Case(RequestSequence Requests, int ScrubRevisionsMax);
}
