namespace Vigil.Model;

/// <summary>The sort order of a range response.</summary>
internal enum SortOrder
{
    /// <summary>Ascending by key; ascending by the target if that is not the key.</summary>
    None,

    /// <summary>Ascending.</summary>
    Ascend,

    /// <summary>Descending.</summary>
    Descend,
}

/// <summary>The property that a range response is sorted by. Ties stay in key order.</summary>
internal enum SortTarget
{
    /// <summary>By key.</summary>
    Key,

    /// <summary>By version.</summary>
    Version,

    /// <summary>By create_revision.</summary>
    Create,

    /// <summary>By mod_revision.</summary>
    Mod,

    /// <summary>By value, bytewise.</summary>
    Value,
}

/// <summary>Reads the keys of a range at one revision. Does not create a revision.</summary>
/// <param name="Range">The keys to read; the first key must not be empty. An empty range returns no pairs.</param>
internal sealed record RangeRequest(KeyRange Range) : KvRequest
{
    /// <summary>The revision to read at; 0 or less for the current one.</summary>
    public long Revision { get; init; }

    /// <summary>
    /// The maximum number of pairs to return; 0 or less for all. Applied after filtering and sorting.
    /// </summary>
    public long Limit { get; init; }

    /// <summary>Whether to return only the count.</summary>
    public bool CountOnly { get; init; }

    /// <summary>Whether to return the pairs without their values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>The sort order of the response.</summary>
    public SortOrder SortOrder { get; init; }

    /// <summary>The property to sort by.</summary>
    public SortTarget SortTarget { get; init; }

    /// <summary>Excludes pairs with a smaller mod_revision; 0 for no bound.</summary>
    public long MinModRevision { get; init; }

    /// <summary>Excludes pairs with a larger mod_revision; 0 for no bound.</summary>
    public long MaxModRevision { get; init; }

    /// <summary>Excludes pairs with a smaller create_revision; 0 for no bound.</summary>
    public long MinCreateRevision { get; init; }

    /// <summary>Excludes pairs with a larger create_revision; 0 for no bound.</summary>
    public long MaxCreateRevision { get; init; }

    /// <summary>
    /// Whether the member may respond from its own, possibly stale state. The model has a single state and ignores
    /// this.
    /// </summary>
    public bool Serializable { get; init; }

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => RequestText.Of(
        Revision > 0 ? $"get {Range} at {Revision}" : $"get {Range}",
        Limit != 0 ? $"limit {Limit}" : null,
        CountOnly ? "count only" : null,
        KeysOnly ? "keys only" : null,
        SortTarget != SortTarget.Key ? $"sort by {SortTarget}" : null,
        SortOrder != SortOrder.None ? $"order {SortOrder}" : null,
        MinModRevision != 0 ? $"mod >= {MinModRevision}" : null,
        MaxModRevision != 0 ? $"mod <= {MaxModRevision}" : null,
        MinCreateRevision != 0 ? $"create >= {MinCreateRevision}" : null,
        MaxCreateRevision != 0 ? $"create <= {MaxCreateRevision}" : null,
        Serializable ? "serializable" : null);
}
