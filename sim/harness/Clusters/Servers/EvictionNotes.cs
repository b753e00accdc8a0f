using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Tells the story of an execution when a server releases the buffers of watchers to free memory.</summary>
internal sealed class EvictionNotes(SimCluster servers, HistoryRecorder history)
{
    private long _evicted;

    /// <summary>Adds a line if the step has released any.</summary>
    public void AfterStep(Lane lane)
    {
        var before = _evicted;
        _evicted = servers.EvictedTotal;
        if (_evicted > before)
        {
            history.Note(lane.Process.Name, static () => "releases the buffer of a watcher, which falls behind");
        }
    }
}
