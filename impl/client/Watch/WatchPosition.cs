using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;
using Google.Protobuf;

namespace Vigil.Client;

/// <summary>Represents where a watch resumes: a revision, its history, and the keys that were watched.</summary>
/// <remarks>
/// The text of a position is one line of ASCII characters. On etcd, it contains the name of the last delivered key and
/// 32 bits of a hash of its value.
/// </remarks>
[JsonConverter(typeof(WatchPositionJsonConverter))]
public sealed record WatchPosition
{
    /// <summary>Initializes a new instance of the <see cref="WatchPosition"/> class that names no history.</summary>
    /// <param name="nextRevision">The first revision that has not been processed.</param>
    /// <remarks>Such a position can't reveal a data directory that was copied back or deleted.</remarks>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="nextRevision"/> is negative.</exception>
    public WatchPosition(long nextRevision)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(nextRevision);
        NextRevision = nextRevision;
    }

    /// <summary>Gets the first revision that has not been processed.</summary>
    public long NextRevision { get; }

    /// <summary>The history; the default value if the position names none.</summary>
    internal StoreMark Store { get; init; }

    /// <summary>The <see cref="ClientWatchOptions.Scope"/> of the watch; 0 if it is unknown.</summary>
    internal ulong Scope { get; init; }

    /// <summary>Converts the result of <see cref="ToString"/>, or a revision number, to a position.</summary>
    /// <exception cref="FormatException">The text is not a position.</exception>
    public static WatchPosition Parse(string text) => TryParse(text, out var position)
        ? position
        : throw new FormatException(
            $"'{text}' is not a watch position. Pass the whole result of WatchPosition.ToString, or a revision.");

    /// <summary>Tries to convert the result of <see cref="ToString"/>, or a revision number, to a position.</summary>
    /// <returns><see langword="true"/> if the text is a position; otherwise, <see langword="false"/>.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out WatchPosition? position)
    {
        var fields = text?.Trim().Split(':') ?? [];
        var (quietFrom, scope) = ((long?)0, (ulong?)0);
        if (fields is [.. { Length: 4 or 7 } first, var quiet, { Length: 16 } watched])
        {
            (fields, quietFrom, scope) = (first, ParseNumber(quiet), ParseHex(watched));
        }

        var store = fields switch
        {
            [_] => (StoreMark?)new StoreMark(),
            [_, var cluster, var revision, var epoch] => ParseMark(cluster, revision, epoch),
            [_, var cluster, var revision, var epoch, var key, var seenAt, var digest]
                when ParseMark(cluster, revision, epoch) is { } mark && ParseKey(key, seenAt, digest) is { } seen =>
                mark with { Key = seen },
            _ => null,
        };

        // Format 2 doesn't say where the quiet revisions begin, but they follow the key.
        if (scope == 0 && store?.Key?.Revision + 1 is { } afterKey && afterKey < ParseNumber(fields[0]))
        {
            quietFrom = afterKey;
        }

        position = (store, quietFrom, scope) is ({ } named, { } from, { } keys) && ParseNumber(fields[0]) is { } next
            ? new(next) { Store = named with { QuietFrom = from }, Scope = keys }
            : null;
        return position is not null;
    }

    /// <summary>Returns the text that <see cref="Parse"/> reads.</summary>
    public override string ToString()
    {
        var invariant = CultureInfo.InvariantCulture;
        var key = Store.Key is { } seen
            ? string.Create(invariant, $":{Base64Url.EncodeToString(seen.Key.Span)}:{seen.Revision}:{seen.Digest:x8}")
            : "";
        var scope = Scope == 0 ? "" : string.Create(invariant, $":{Store.QuietFrom}:{Scope:x16}");
        return Store == default && Scope == 0
            ? NextRevision.ToString(invariant)
            : string.Create(
                invariant, $"{NextRevision}:{Store.ClusterId:x}:{Store.Revision}:{Store.Epoch:x16}{key}{scope}");
    }

    private static StoreMark? ParseMark(string cluster, string revision, string epoch) =>
        (ParseHex(cluster), ParseNumber(revision), epoch.Length == 16 ? ParseHex(epoch) : null)
            is ({ } clusterId, { } reached, { } name)
            ? new StoreMark(clusterId, reached, unchecked((long)name))
            : null;

    private static SeenKey? ParseKey(string key, string revision, string digest) =>
        Base64Url.IsValid(key) && digest.Length == 8 && (ParseNumber(revision), ParseHex(digest)) is ({ } at, { } hash)
            ? new SeenKey(ByteString.CopyFrom(Base64Url.DecodeFromChars(key)), at, (uint)hash)
            : null;

    private static long? ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static ulong? ParseHex(string text) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var bits) ? bits : null;
}
