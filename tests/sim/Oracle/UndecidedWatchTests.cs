using Vigil.Model;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>While the order of the writes is undecided, a watch must still agree with itself.</summary>
public sealed class UndecidedWatchTests
{
    [Theory]
    [InlineData(null, 2, 4, 7)]
    [InlineData("Unique", 2, 4, 4)]
    [InlineData("Ordered", 2, 7, 4)]
    [InlineData("NothingBelowStart", 1, 2, 4)]
    public void A_repeated_or_reordered_event_fails(string? property, params int[] revisions)
    {
        var script = new ScriptedHistory();
        var watch = script.Recorder.StartWatch(0, new WatchRequest(KeyRange.All) { StartRevision = 2 });
        script.Recorder.Created(watch, 7);
        foreach (var revision in revisions)
        {
            var pair = new KeyValue(Blob.Utf8($"k{revision}"), Blob.Utf8("value"), revision, revision, 1, Lease: 0);
            script.Recorder.Events(watch, 7, [new WatchEvent(ChangeType.Put, pair, PrevKv: null)]);
        }

        var violation = WatchLaws.Check(watch, script.Finish(), order: null, new CompactionBounds([]), 0, new());

        Assert.Equal(property, violation?.Law.Name);
    }
}
