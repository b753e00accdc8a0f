using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.ModelChecker;

/// <summary>The watches of the scopes. Each action chooses the start revision.</summary>
internal static class WatchShapes
{
    /// <summary>Watches the single key <c>a</c>.</summary>
    public static WatchRequest KeyA { get; } = Between("a", "");

    /// <summary>Watches a range that contains only <c>b</c>.</summary>
    public static WatchRequest RangeB { get; } = Between("b", "c");

    /// <summary>Watches a range that contains both keys.</summary>
    public static WatchRequest BothKeys { get; } = Between("a", "c");

    /// <summary>Watches a range, in etcd's notation.</summary>
    public static WatchRequest Between(string key, string end) => new(new KeyRange(Blob.Utf8(key), Blob.Utf8(end)));

    /// <summary>Describes a watch for a trace.</summary>
    public static string Describe(this WatchRequest watch)
    {
        var start = watch.StartRevision;
        var options = CSharpLiteral.Changes(watch, new WatchRequest(watch.Range) { StartRevision = start });
        return $"watches {watch.Range} from {(start == 0 ? "now" : $"revision {start}")}"
            + string.Concat(options.Select(static option => $", {option}"));
    }
}
