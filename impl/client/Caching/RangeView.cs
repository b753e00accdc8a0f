using System.Collections.Immutable;
using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Caching;

/// <summary>Represents the key-value pairs of a range as of one revision.</summary>
/// <remarks>A view is immutable. Don't modify the key-value pairs that it returns.</remarks>
public sealed class RangeView
{
    internal RangeView(long revision, ImmutableSortedDictionary<ByteString, KeyValue> kvs)
    {
        Revision = revision;
        All = kvs;
    }

    /// <summary>Gets the store revision of the view. The view includes every change up to this revision.</summary>
    public long Revision { get; }

    /// <summary>Gets the number of keys in the view.</summary>
    public int Count => All.Count;

    /// <summary>Gets all key-value pairs, in key order.</summary>
    public IEnumerable<KeyValue> Kvs => All.Values;

    /// <summary>All key-value pairs, by key.</summary>
    internal ImmutableSortedDictionary<ByteString, KeyValue> All { get; }

    /// <summary>Finds the key-value pair whose key is the UTF-8 encoding of <paramref name="key"/>.</summary>
    /// <returns>The key-value pair, or <see langword="null"/> if the view does not contain the key.</returns>
    public KeyValue? Find(string key) => Find(StrictUtf8.Encode(key));

    /// <summary>Finds the key-value pair that has the specified key.</summary>
    /// <returns>The key-value pair, or <see langword="null"/> if the view does not contain the key.</returns>
    public KeyValue? Find(ByteString key) => All.GetValueOrDefault(key);
}
