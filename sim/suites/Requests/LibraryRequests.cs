using Google.Protobuf;
using Grpc.Core;
using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Uses what the client library adds to etcd's API, with odd values, and compares it with the model.</summary>
internal sealed class LibraryRequests(
    SimWorld world, WorkloadRandom draw, SchemaRandom schema, ModeledStore store, VigilClient client)
{
    private const int WatchesMax = 4;

    private static readonly byte[] Letters = [(byte)'k', (byte)'1', 0, 0xff];
    private static readonly double[] LeaseSeconds = [100, 100.001, 100.4, 100.6];

    /// <summary>The watches that are open.</summary>
    public List<LibraryWatch> Watches { get; } = [];

    /// <summary>Creates a client.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="draw">Draws its options.</param>
    /// <param name="server">The connection.</param>
    /// <param name="prefix">Its namespace, which is entered letter by letter.</param>
    public static VigilClient Connect(SimWorld world, WorkloadRandom draw, CallInvoker server, string prefix)
    {
        var options = new VigilClientOptions
        {
            MergeWatches = draw.Chance("merges", 50),
            RoundRobin = draw.Chance("round robin", 50),
            RequireLeader = draw.Chance("requires leader", 50),
        };
        return prefix.Aggregate(
            new VigilClient([server, server], options, world.Clock, world.Test, world.Test),
            static (outer, letter) => outer.WithNamespace($"{letter}"));
    }

    /// <summary>Makes a call, or begins a watch.</summary>
    public Task ActAsync()
    {
        var (selector, range) = DrawSelector();
        var (key, value) = (DrawKey(), DrawKey());
        CheckSelector(selector, range, key);
        switch (draw.Below("library call", 8))
        {
            case 0 or 1:
                return store.CompareAsync(
                    new PutRequest(key, value),
                    client.PutAsync(key.Span.ToArray(), value.Span.ToArray(), default),
                    ModelMapping.FromApi);
            case 2 or 3:
                return store.CompareAsync(
                    new RangeRequest(range), client.GetAsync(selector, default), ModelMapping.FromApi);
            case 4:
                return store.CompareAsync(
                    new DeleteRangeRequest(range), client.DeleteAsync(selector, default), ModelMapping.FromApi);
            case 5:
                var seconds = draw.OneOf("seconds", LeaseSeconds);
                return store.CompareAsync(
                    new Api.LeaseGrantRequest { TTL = (long)Math.Ceiling(seconds) },
                    client.GrantLeaseAsync(TimeSpan.FromSeconds(seconds), default));
            default:
                Watch();
                return Task.CompletedTask;
        }
    }

    private void Watch()
    {
        var wanted = schema.Draw<Api.WatchCreateRequest>();
        wanted.Key = draw.Chance("lowest key", 15) ? ByteString.Empty : wanted.Key;
        if (client.IsMerging && wanted.StartRevision > 0)
        {
            // A shared watch may know that nothing happened in a history that is compacted.
            wanted.StartRevision = Math.Max(wanted.StartRevision, store.State.CompactRevision);
        }

        if (Watches.Count == WatchesMax)
        {
            Watches[0].Dispose();
            Watches.RemoveAt(0);
        }

        if (wanted.ToModel() is { Keys.IsEmpty: false } drawn)
        {
            var begins = draw.Below("begins", 4);
            var request = drawn with
            {
                StartRevision = Math.Max(0, drawn.StartRevision),
                ProgressNotify = false,
                SnapshotFirst = begins == 2,
                FromLastRevision = begins == 3,
                Resync = draw.Chance("resync", 50),
                CreatedNotify = draw.Chance("created", 50),
            };
            Watches.Add(new LibraryWatch(world, client, request, store.Model));
        }
    }

    private Blob DrawKey() =>
        Blob.Wrap([.. Enumerable.Range(0, 1 + draw.Below("length", 3)).Select(_ => draw.OneOf("letter", Letters))]);

    private (KeySelector Selector, Model.KeyRange Range) DrawSelector()
    {
        var (key, one, other) = (DrawKey(), $"k{draw.Below("text", 3)}", $"k{3 + draw.Below("text", 3)}");
        return draw.Below("selector", 8) switch
        {
            0 => (KeySelector.Exactly(key.Span), Model.KeyRange.Of(key)),
            1 => (one, Model.KeyRange.Of(Blob.Utf8(one))),
            2 => (KeySelector.Between(one, other), new(Blob.Utf8(one), Blob.Utf8(other))),
            3 => (KeySelector.From(one), Model.KeyRange.From(Blob.Utf8(one))),
            4 => (draw.OneOf("all", [KeySelector.From(""), KeySelector.Prefix("")]), Model.KeyRange.All),
            _ => (KeySelector.Prefix(key.Span), Model.KeyRange.Prefix(key)),
        };
    }

    private void CheckSelector(KeySelector selector, Model.KeyRange range, Blob key)
    {
        // As a permission, a range allows exactly what it covers.
        var (other, its) = DrawSelector();
        var covers = Permission.Allow([new(range, Reads: true, Writes: false)], its, toWrite: false);
        if (new Model.KeyRange(ModelMapping.FromApi(selector.Key), ModelMapping.FromApi(selector.RangeEnd)) != range
            || selector.Contains(ModelMapping.ToApi(key)) != range.Contains(key)
            || (selector.Covers(other) != covers && !range.IsSingleKey))
        {
            world.Fail(Law.Compatible.Name, $"the selector of {range} is wrong, or differs about {key} or {its}");
        }
    }
}
