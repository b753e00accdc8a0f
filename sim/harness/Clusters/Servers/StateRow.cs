using Vigil.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A part of the state of a store or a consumer, as the HTML report shows it.</summary>
/// <param name="Owner">The name of the store or the consumer.</param>
/// <param name="Name">Which part it is.</param>
/// <param name="Value">Its value; null once it no longer exists.</param>
internal sealed record StateRow(string Owner, string Name, string? Value)
{
    /// <summary>The name of the row with a store's current revision.</summary>
    public const string Revision = "revision";

    /// <summary>The most keys, and the most watchers, that are shown for a store.</summary>
    private const int MaxShown = 20;

    /// <summary>Shows rows in the report, if there is one.</summary>
    public static void Follow(MessageLog? log, Func<IEnumerable<StateRow>> read)
    {
        List<StateRow> latest = [];
        log?.Follow(() =>
        {
            var before = latest;
            latest = [.. read()];
            var removed = before.ExceptBy(latest.Select(IdOf), IdOf).Select(static row => row with { Value = null });
            return removed.Concat(latest.Except(before));
        });

        static (string, string) IdOf(StateRow row) => (row.Owner, row.Name);
    }

    /// <summary>Describes a store. It takes no lock and reads no file, which would change the execution.</summary>
    public static IEnumerable<StateRow> Of(string owner, WatchableStore? store)
    {
        if (store is not { Content: var content })
        {
            yield break;
        }

        yield return new(owner, Revision, $"{content.CurrentRevision}");
        if (content.CompactRevision > 0)
        {
            yield return new(owner, "compacted at", $"{content.CompactRevision}");
        }

        var keys = content.Writes.FindLive(KeyRange.All).Take(MaxShown + 1).ToList();
        foreach (var live in keys.Take(MaxShown))
        {
            var value = live.Version.Segment.Slice(live.Version) is { } bytes
                ? Brief(bytes)
                : $"{live.Version.Length} bytes on disk";
            yield return new(owner, $"key {Brief(live.Key)}", $"{value} @{live.Version.ModRevision}");
        }

        var watchers = store.Streams.SelectMany(static stream => stream.Watchers.Values).Take(MaxShown + 1).ToList();
        foreach (var watcher in watchers.Take(MaxShown))
        {
            var next = watcher.State == WatcherState.Synced
                ? Math.Max(watcher.NextRevision, content.CurrentRevision + 1)
                : watcher.NextRevision;
            var state = $"{watcher.State}".ToLowerInvariant();
            var name = $"watcher {watcher.Stream.Number}.{watcher.Id} of {Brief(watcher.Options.Range.Key)}";
            var unread = watcher.Buffer.IsEmpty ? "" : $", unread from {watcher.Buffer.FirstRevision}";
            yield return new(owner, name, $"{state}, next revision {next}{unread}");
        }

        if (Math.Max(keys.Count, watchers.Count) > MaxShown)
        {
            yield return new(owner, "omitted", $"keys and watchers after the first {MaxShown}");
        }
    }

    private static string Brief(Bytes bytes) =>
        bytes.Length > 1000 ? $"{bytes.Length} bytes" : Model.Blob.Wrap([.. bytes.Span]).ToBrief();
}
