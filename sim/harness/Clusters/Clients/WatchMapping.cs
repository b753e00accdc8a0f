using Vigil.Client;
using Vigil.Embedded;
using Vigil.Model;
using FilterType = Vigil.Api.WatchCreateRequest.Types.FilterType;

namespace Vigil.Sim.Harness;

/// <summary>Translates the model's watch requests for each API, and the responses of each API for the model.</summary>
internal static class WatchMapping
{
    public static Core.WatchOptions ToCore(this WatchRequest request) => new()
    {
        Range = request.Keys.ToCore(),
        StartRevision = request.StartRevision,
        PrevKv = request.PrevKv,
        NoPut = request.NoPut,
        NoDelete = request.NoDelete,
        ProgressNotify = request.ProgressNotify,
        Fragment = request.Fragment,
        WatchId = request.WatchId,
    };

    public static StoreWatchOptions ToEmbedded(this WatchRequest request) => new()
    {
        Range = request.Range.ToCore(),
        StartRevision = request.StartRevision,
        PrevKv = request.PrevKv,
        NoPut = request.NoPut,
        NoDelete = request.NoDelete,
        SnapshotFirst = request.SnapshotFirst,
        Resync = request.Resync,
    };

    public static ClientWatchOptions ToClient(this WatchRequest request) => new()
    {
        Key = ModelMapping.ToApi(request.Range.Key),
        RangeEnd = ModelMapping.ToApi(request.Range.RangeEnd),
        StartRevision = request.StartRevision,
        PrevKv = request.PrevKv,
        NoPut = request.NoPut,
        NoDelete = request.NoDelete,
        ProgressNotify = request.ProgressNotify,
        Fragment = request.Fragment,
        CreatedNotify = request.CreatedNotify,
        SnapshotFirst = request.SnapshotFirst,
        FromLastRevision = request.FromLastRevision,
        Resync = request.Resync,
    };

    public static WatchRequest ToModel(this Api.WatchCreateRequest request) =>
        new(new Model.KeyRange(ModelMapping.FromApi(request.Key), ModelMapping.FromApi(request.RangeEnd)))
        {
            StartRevision = request.StartRevision,
            PrevKv = request.PrevKv,
            NoPut = request.Filters.Contains(FilterType.Noput),
            NoDelete = request.Filters.Contains(FilterType.Nodelete),
            ProgressNotify = request.ProgressNotify,
            Fragment = request.Fragment,
            WatchId = request.WatchId,
        };

    /// <summary>Converts a whole response of a server or of the client library.</summary>
    public static WatchResponse ToModel(this Api.WatchResponse response)
    {
        var revision = response.Header.Revision;
        WatchResponse converted = response switch
        {
            { Snapshot: { } range } => new WatchResponse.Snapshot(revision, ModelMapping.FromApi(range).Kvs),
            { Created: true, Canceled: true } => new WatchResponse.Rejected(revision, response.CancelReason),
            { Created: true } => new WatchResponse.Created(revision),
            { Canceled: true, CompactRevision: > 0 } => new WatchResponse.Compacted(response.CompactRevision),
            { Canceled: true } => new WatchResponse.Canceled(revision, response.CancelReason),
            { Events.Count: 0 } => new WatchResponse.Progress(revision),
            _ => new WatchResponse.Events(revision, [.. response.Events.Select(ModelMapping.FromApi)]),
        };
        return converted with { WatchId = response.WatchId };
    }

    public static WatchResponse ToModel(this Core.WatchResponse response)
    {
        var (revision, reason) = (response.Revision, response.CancelReason ?? "");
        WatchResponse converted = response.Kind switch
        {
            Core.WatchResponseKind.Created => new WatchResponse.Created(revision),
            Core.WatchResponseKind.Refused => new WatchResponse.Rejected(revision, reason),
            Core.WatchResponseKind.Progress => new WatchResponse.Progress(revision),
            Core.WatchResponseKind.Events =>
                new WatchResponse.Events(revision, Array.ConvertAll(response.Events.ToArray(), ToModel)),
            _ when response.CompactRevision > 0 => new WatchResponse.Compacted(response.CompactRevision),
            _ => new WatchResponse.Canceled(revision, reason),
        };
        return converted with { WatchId = response.WatchId };
    }

    public static WatchResponse ToModel(this StoreWatchResponse response) => response.Snapshot is { } snapshot
        ? new WatchResponse.Snapshot(snapshot.Revision, [.. snapshot.Kvs.Select(ToModel)])
        : new WatchResponse.Events(response.Revision, [.. response.Events.Select(ToModel)]);

    public static WatchEvent ToModel(this Core.Event change) => new(
        change.Type == Core.EventType.Put ? ChangeType.Put : ChangeType.Delete,
        change.Kv.ToModel(),
        change.PrevKv?.ToModel());

    public static KeyValue ToModel(this Core.KeyValue pair) => new(
        Blob.Wrap(pair.Key.Span.ToArray()),
        Blob.Wrap(pair.Value.Span.ToArray()),
        pair.CreateRevision,
        pair.ModRevision,
        pair.Version,
        pair.Lease);

    public static Core.KeyRange ToCore(this Model.KeyRange range) =>
        new(Core.Bytes.Copy(range.Key.Span), Core.Bytes.Copy(range.RangeEnd.Span));
}
