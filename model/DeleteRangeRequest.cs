namespace Vigil.Model;

/// <summary>Deletes the keys of a range. Creates one revision if it deletes any keys, otherwise none.</summary>
/// <param name="Range">The keys to delete; the first key must not be empty.</param>
internal sealed record DeleteRangeRequest(KeyRange Range) : KvRequest
{
    /// <summary>Whether to return the deleted pairs.</summary>
    public bool PrevKv { get; init; }

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => RequestText.Of($"delete {Range}", PrevKv ? "previous pairs" : null);
}
