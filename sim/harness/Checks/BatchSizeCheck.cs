namespace Vigil.Sim.Harness;

/// <summary>Checks how much data one watch response carries.</summary>
internal static class BatchSizeCheck
{
    /// <summary>
    /// Checks that no response exceeds the event limit of a batch, except for events of a single revision.
    /// </summary>
    public static void Check(ExecutionHistory history, WorldOptions world, Action<Law, string> fail)
    {
        if (world.Merges)
        {
            // Watches that share a server watch receive the events buffered for them in one batch.
            return;
        }

        foreach (var watch in history.Watches)
        {
            foreach (var batch in watch.Items.OfType<WatchEvents>())
            {
                if (batch.Events.Count > world.BatchEventsMax && batch.Events[0].Revision != batch.Events[^1].Revision)
                {
                    fail(
                        Law.MemoryBounded,
                        $"{watch} got {batch.Events.Count} events of several revisions at once; the limit is "
                        + $"{world.BatchEventsMax}.");
                }
            }
        }
    }
}
