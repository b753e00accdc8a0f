using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Merging;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>The buffer of a shared watch releases exactly the bytes that it has counted.</summary>
public sealed class SubscriptionTests
{
    [Fact]
    public void An_event_that_another_consumer_modifies_releases_its_original_size()
    {
        var shared = CreatePut(revision: 2);
        var limits = new VigilClientOptions { SharedBytesMax = 2 * shared.CalculateSize() };
        var subscription = new Subscription(ClientWatchOptions.For(KeySelector.All), from: 2, limits);
        Assert.True(subscription.Offer(shared));
        shared.Events[0].Kv.Value = ByteString.Empty;

        Assert.NotNull(subscription.Take());
        Assert.True(subscription.Offer(CreatePut(revision: 3)));
        Assert.True(subscription.Offer(CreatePut(revision: 4)));
        Assert.False(subscription.Offer(CreatePut(revision: 5)));
    }

    private static WatchResponse CreatePut(long revision)
    {
        var text = ByteString.CopyFromUtf8("text");
        return new WatchResponse
        {
            Header = new ResponseHeader { Revision = revision },
            Events = { new Event { Kv = new KeyValue { Key = text, Value = text, ModRevision = revision } } },
        };
    }
}
