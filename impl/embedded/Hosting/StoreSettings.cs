using System.Text;
using System.Text.Unicode;
using Vigil.Core;

namespace Vigil.Embedded.Hosting;

/// <summary>The configuration settings that the keys with a prefix stand for. Not thread-safe.</summary>
/// <param name="prefix">The prefix of all keys.</param>
/// <param name="onSkipped">Called once for each version of a key that isn't text.</param>
internal sealed class StoreSettings(Bytes prefix, Action<Bytes> onSkipped)
{
    /// <summary>Several keys can have the same name. The last one in key order provides the value.</summary>
    private readonly Dictionary<string, List<KeyValue>> _pairs = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, string?> _values = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The keys that aren't text, with their revisions.</summary>
    private Dictionary<Bytes, long> _skipped = [];

    /// <summary>Replaces all settings.</summary>
    public void Reset(IEnumerable<KeyValue> pairs)
    {
        (var reported, _skipped) = (_skipped, []);
        _pairs.Clear();
        _values.Clear();
        foreach (var pair in pairs)
        {
            Apply(EventType.Put, pair, isReported: reported.GetValueOrDefault(pair.Key) == pair.ModRevision);
        }
    }

    /// <summary>Applies a put or a delete, and returns whether a setting has changed.</summary>
    public bool Apply(Event change) => Apply(change.Type, change.Kv, isReported: false);

    /// <summary>Copies the settings, so that readers see all changes of a revision at once.</summary>
    public Dictionary<string, string?> Copy() => new(_values, _values.Comparer);

    private bool Apply(EventType type, KeyValue pair, bool isReported)
    {
        _skipped.Remove(pair.Key);
        var hasName = Utf8.IsValid(pair.Key.Span[prefix.Length..]);
        var isText = hasName && Utf8.IsValid(pair.Value.Span);
        if (type == EventType.Put && !isText)
        {
            _skipped.Add(pair.Key, pair.ModRevision);
            if (!isReported)
            {
                onSkipped(pair.Key);
            }
        }

        return hasName && Replace(pair.Key, type == EventType.Put && isText ? pair : null);
    }

    private bool Replace(Bytes key, KeyValue? pair)
    {
        var name = NameOf(key);
        var pairs = _pairs.Remove(name, out var known) ? known : new(capacity: 1);
        pairs.RemoveAll(other => other.Key == key);
        if (pair is not null)
        {
            pairs.Add(pair);
        }

        _values.Remove(name, out var before);
        if (pairs.MaxBy(static one => one.Key) is not { } last)
        {
            return before is not null;
        }

        // A value that was stored from a file can begin with a byte order mark.
        var value = Encoding.UTF8.GetString(last.Value.Span).TrimStart('\uFEFF');
        _pairs.Add(name, pairs);
        _values.Add(last.Key == key ? name : NameOf(last.Key), value);
        return value != before;
    }

    private string NameOf(Bytes key) =>
        Encoding.UTF8.GetString(key.Span[prefix.Length..]).TrimStart('/').Replace('/', ':');
}
