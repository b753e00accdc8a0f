using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Tests.Support;
using M = Vigil.Model;

namespace Vigil.Properties.Store;

/// <summary>The store gives the same answers as the reference model, field by field.</summary>
public sealed class ModelAgainstStore
{
    /// <summary>100 sequences of 400 requests: short enough to read when one fails.</summary>
    [SeededProperty(MaxTest = 100)]
    public Property The_store_agrees_with_the_model(int seed) => Compare(seed, commands: 400);

    /// <summary>
    /// Two sequences of 12,000 requests reach what only a long history has: many versions and many compactions.
    /// </summary>
    [SeededProperty(MaxTest = 2)]
    public Property The_store_agrees_with_the_model_over_a_long_history(int seed) => Compare(seed, commands: 12_000);

    private static Property Compare(int seed, int commands)
    {
        var store = new WatchableStore(new StoreOptions { ScrubRevisionsMax = 1 + (Math.Abs(seed % 5)) });
        var state = M.State.Initial;
        var requests = new RandomRequests(unchecked((uint)seed));
        for (var i = 0; i < commands; i++)
        {
            var request = requests.Next(state.Revision);
            var step = state.Step(request);
            var expected = CoreModelBridge.Text(step.Response);
            var actual = CoreModelBridge.Send(store, request);
            if (expected != actual)
            {
                return false.Label($"request {i} of seed {seed}: {request}\nmodel: {expected}\nstore: {actual}");
            }

            state = step.Next;
        }

        var snapshot = store.ReadSnapshot().Value;
        var copy = new WatchableStore(SnapshotFormat.Read(BytesOf(snapshot)));
        return (store.CurrentRevision == state.Revision).Label("the revisions part")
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
}
