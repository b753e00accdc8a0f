using Vigil.Model;
using Vigil.Sim.Audit;
using Vigil.Tests.Sim.Oracle;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>The soak test's own check finds the acknowledged puts that a watch on the whole history lacks.</summary>
public sealed class LostPutsTests
{
    [Theory]
    [InlineData(3, 0)]
    [InlineData(2, 1)]
    public void A_put_that_is_not_delivered_is_lost(long lastDelivered, int lost)
    {
        var script = new ScriptedHistory();
        script.Put("k0", "first");
        script.Put("k1", "second");
        var watch = script.Recorder.StartWatch(0, new WatchRequest(KeyRange.All) { StartRevision = 1 });
        for (var revision = 2; revision <= lastDelivered; revision++)
        {
            script.Recorder.Events(watch, revision, script.At(revision));
        }

        Assert.Equal(lost, LostPuts.Count(script.Finish()));
    }
}
