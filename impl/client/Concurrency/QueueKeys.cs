using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>The layout of a queue in the store.</summary>
/// <remarks>
/// An item has no lease. Its key is <c>NAME/ID</c>, where the ID is the producer's lease ID, a hyphen and a number,
/// both in hexadecimal. A consumer holds the item with the key <c>NAME/.held-ID</c>, which has the consumer's lease.
/// Each consumer also puts <c>NAME/.count-ID</c>, whose version is the number of deliveries. Items are ordered by their
/// last modification, so putting an item again moves it to the end.
/// </remarks>
internal sealed class QueueKeys(string name)
{
    private const int MaxLeaseDigits = 16;

    /// <summary>Stored items can have a lease ID without leading zeros. A shorter number is a date or a name.</summary>
    private const int MinLeaseDigits = 10;

    private readonly ByteString _prefix = StrictUtf8.Encode($"{name}/");
    private readonly ByteString _counts = StrictUtf8.Encode($"{name}/.count-");

    /// <summary>The range that contains the items, possibly with other keys.</summary>
    public KeySelector Items { get; } = KeySelector.Between($"{name}/0", $"{name}/g");

    /// <summary>The range that contains the holds.</summary>
    public KeySelector Holds { get; } = KeySelector.Prefix($"{name}/.held-");

    /// <summary>The range that contains the holds and the items.</summary>
    public KeySelector All => new(Holds.Key, Items.RangeEnd);

    /// <summary>Creates the key for a new item.</summary>
    public ByteString NewItem(Session session)
    {
        var id = session.NewName();
        var zeros = new string('0', MaxLeaseDigits - id.IndexOf('-', StringComparison.Ordinal));
        return StrictUtf8.Encode($"{name}/{zeros}{id}");
    }

    /// <summary>Whether a key in <see cref="All"/> has the form of an item.</summary>
    public bool IsItem(ByteString key)
    {
        var id = key.Span[_prefix.Length..];
        return id.IndexOf((byte)'-') is >= MinLeaseDigits and <= MaxLeaseDigits and var hyphen
            && ClaimKeys.IsHex(id[..hyphen]) && ClaimKeys.IsHex(id[(hyphen + 1)..]);
    }

    /// <summary>Returns the key with which a consumer holds an item.</summary>
    public ByteString HoldOf(ByteString item) =>
        ByteString.CopyFrom([.. Holds.Key.Span, .. item.Span[_prefix.Length..]]);

    /// <summary>Returns the key that counts the deliveries of an item.</summary>
    public ByteString CountOf(ByteString item) =>
        ByteString.CopyFrom([.. _counts.Span, .. item.Span[_prefix.Length..]]);
}
