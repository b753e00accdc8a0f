using Vigil.Api;
using Vigil.Client;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>Which of a server's watch responses are delivered to the user.</summary>
public sealed class WatchCursorTests
{
    private readonly WatchCursor _cursor = new(startRevision: 10);

    /// <summary>
    /// etcd before 3.4.25 and 3.5.8 sends such progress too early (#15220); Debian 12 has such a version.
    /// </summary>
    [Fact]
    public void Events_that_arrive_after_a_premature_progress_notification_are_delivered()
    {
        Assert.True(_cursor.Deliver(Events(11), observer: null));
        Assert.True(_cursor.Deliver(Progress(13), observer: null));
        Assert.Equal(14, _cursor.Next);
        Assert.True(_cursor.Deliver(Events(12, 13), observer: null));
        Assert.False(_cursor.Deliver(Events(13), observer: null));
    }

    [Fact]
    public void Events_covered_by_progress_are_not_delivered_again_after_a_reconnect()
    {
        Assert.True(_cursor.Deliver(Progress(13), observer: null));
        Assert.Equal(14, _cursor.Resume());
        Assert.False(_cursor.Deliver(Events(13), observer: null));
        Assert.True(_cursor.Deliver(Events(13, 14), observer: null));
    }

    private static WatchResponse Progress(long revision) =>
        new() { Header = new ResponseHeader { Revision = revision } };

    private static WatchResponse Events(params long[] revisions) => new()
    {
        Header = new ResponseHeader { Revision = revisions[^1] },
        Events = { revisions.Select(revision => new Event { Kv = new KeyValue { ModRevision = revision } }) },
    };
}
