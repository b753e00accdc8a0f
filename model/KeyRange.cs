namespace Vigil.Model;

/// <summary>A range of keys in etcd's <c>key</c> and <c>range_end</c> convention.</summary>
/// <param name="Key">The first key, inclusive.</param>
/// <param name="RangeEnd">
/// Empty: only <paramref name="Key"/>. A single zero byte: every key from <paramref name="Key"/> on. Otherwise the
/// exclusive end; if it is not above the key, the range is empty.
/// </param>
internal readonly record struct KeyRange(Blob Key, Blob RangeEnd)
{
    private static readonly Blob Zero = Blob.Wrap([0]);

    /// <summary>All keys.</summary>
    public static KeyRange All { get; } = new(Zero, Zero);

    /// <summary>True when the range is a single key rather than an interval.</summary>
    public bool IsSingleKey => RangeEnd.IsEmpty;

    /// <summary>True when the range has no upper bound.</summary>
    public bool IsUnbounded => RangeEnd == Zero;

    /// <summary>True when the range can't contain any key.</summary>
    public bool IsEmpty => !IsSingleKey && !IsUnbounded && RangeEnd.CompareTo(Key) <= 0;

    /// <summary>Only <paramref name="key"/>.</summary>
    public static KeyRange Of(Blob key) => new(key, Blob.Empty);

    /// <summary><paramref name="key"/> and every key after it.</summary>
    public static KeyRange From(Blob key) => new(key, Zero);

    /// <summary>The keys that start with <paramref name="prefix"/>; an empty prefix means all keys.</summary>
    public static KeyRange Prefix(Blob prefix)
    {
        if (prefix.IsEmpty)
        {
            return All;
        }

        var end = prefix.Span.ToArray();
        for (var i = end.Length - 1; i >= 0; i--)
        {
            if (end[i] < 0xff)
            {
                end[i]++;
                return new KeyRange(prefix, Blob.Wrap(end[..(i + 1)]));
            }
        }

        return From(prefix);
    }

    /// <summary>True when the range contains <paramref name="key"/>.</summary>
    public bool Contains(Blob key)
    {
        if (IsSingleKey)
        {
            return key == Key;
        }

        return key.CompareTo(Key) >= 0 && (IsUnbounded || key.CompareTo(RangeEnd) < 0);
    }

    /// <summary>A readable form for reports.</summary>
    public override string ToString()
    {
        if (IsSingleKey)
        {
            return Key.ToString();
        }

        return IsUnbounded ? $"[{Key}, ∞)" : $"[{Key}, {RangeEnd})";
    }
}
