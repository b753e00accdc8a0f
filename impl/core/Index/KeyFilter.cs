namespace Vigil.Core;

/// <summary>The keys that a cursor of the <see cref="KeyTree"/> must visit. The default includes all keys.</summary>
/// <param name="IncludesLive">Whether all keys that exist now are included.</param>
/// <param name="ChangedFrom">Keys that were changed at or after this revision are included.</param>
internal readonly record struct KeyFilter(bool IncludesLive, long ChangedFrom)
{
    /// <summary>The keys that exist now.</summary>
    public static KeyFilter Live => new(IncludesLive: true, ChangedFrom: long.MaxValue);
}
