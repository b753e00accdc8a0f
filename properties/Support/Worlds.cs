using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Generates the settings of the servers, the clients and the network.</summary>
internal static class Worlds
{
    /// <summary>One server with its default limits. Three keys make requests conflict.</summary>
    public static WorldOptions Usual { get; } = new() { Keys = 3 };

    /// <summary>Mostly tiny buffers, batches and flow-control windows, so that watches fall behind.</summary>
    public static Gen<WorldOptions> WithSmallBuffers { get; } =
        from events in Gen.Elements(Usual.BufferEventsMax, 1, 2)
        from revisions in Gen.Elements(Usual.SyncRevisionsMax, 1)
        from window in Gen.Elements(Usual.WindowBytes, 1)
        select Usual with
        {
            BufferEventsMax = events,
            BatchEventsMax = events,
            SyncRevisionsMax = revisions,
            WindowBytes = window,
        };
}
