using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Harness.Clusters.Clients;

namespace Vigil.Sim.Harness.ModelChecking.Watches;

/// <summary>The keys and options of a watch, without its start revision.</summary>
/// <param name="Range">The keys.</param>
internal sealed record WatchShape(Model.KeyRange Range)
{
    /// <summary>Watches the single key <c>a</c>.</summary>
    public static WatchShape KeyA { get; } = Between("a", "");

    /// <summary>Watches a range that contains only <c>b</c>.</summary>
    public static WatchShape RangeB { get; } = Between("b", "c");

    /// <summary>Watches a range that contains both keys.</summary>
    public static WatchShape BothKeys { get; } = Between("a", "c");

    /// <inheritdoc cref="Core.WatchOptions.PrevKv"/>
    public bool PrevKv { get; init; }

    /// <inheritdoc cref="Core.WatchOptions.NoPut"/>
    public bool NoPut { get; init; }

    /// <inheritdoc cref="Core.WatchOptions.NoDelete"/>
    public bool NoDelete { get; init; }

    /// <inheritdoc cref="Core.WatchOptions.ProgressNotify"/>
    public bool ProgressNotify { get; init; }

    /// <inheritdoc cref="Core.WatchOptions.Fragment"/>
    public bool Fragment { get; init; }

    /// <inheritdoc cref="Core.WatchOptions.WatchId"/>
    public long WatchId { get; init; }

    /// <summary>Watches a range, in etcd's notation.</summary>
    public static WatchShape Between(string key, string end) => new(new Model.KeyRange(Blob.Utf8(key), Blob.Utf8(end)));

    /// <summary>Whether the watch must deliver a change.</summary>
    public bool Wants(Change change) =>
        Range.Contains(change.Kv.Key) && !(change.Type == ChangeType.Put ? NoPut : NoDelete);

    /// <summary>Creates the options for the store.</summary>
    public Core.WatchOptions ToStore(long start) => new()
    {
        Range = new Core.KeyRange(Core.Bytes.Copy(Range.Key.Span), Core.Bytes.Copy(Range.RangeEnd.Span)),
        StartRevision = start,
        PrevKv = PrevKv,
        NoPut = NoPut,
        NoDelete = NoDelete,
        ProgressNotify = ProgressNotify,
        Fragment = Fragment,
        WatchId = WatchId,
    };

    /// <summary>Creates the options for the client.</summary>
    public ClientWatchOptions ToClient(long start) => new()
    {
        Key = ModelMapping.ToApi(Range.Key),
        RangeEnd = ModelMapping.ToApi(Range.RangeEnd),
        StartRevision = start,
        PrevKv = PrevKv,
        NoPut = NoPut,
        NoDelete = NoDelete,
        ProgressNotify = ProgressNotify,
        Fragment = Fragment,
    };

    /// <summary>Describes the watch for a trace.</summary>
    public string Describe(long start)
    {
        (bool IsSet, string Text)[] options =
        [
            (PrevKv, nameof(PrevKv)), (NoPut, nameof(NoPut)), (NoDelete, nameof(NoDelete)),
            (ProgressNotify, nameof(ProgressNotify)), (Fragment, nameof(Fragment)), (WatchId != 0, $"ID {WatchId}"),
        ];
        var set = options.Where(static option => option.IsSet).Select(static option => $", {option.Text}");
        return $"watches {Range} from {(start == 0 ? "now" : $"revision {start}")}{string.Concat(set)}";
    }
}
