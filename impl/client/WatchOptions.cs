using System.ComponentModel;

namespace Vigil.Client;

/// <summary>
/// Specifies the options of a watch. This type is obsolete. Use <see cref="ClientWatchOptions"/>, which has the same
/// members.
/// </summary>
[Obsolete("Use ClientWatchOptions, which has the same members.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WatchOptions : ClientWatchOptions
{
    /// <inheritdoc cref="ClientWatchOptions.For"/>
    public static new WatchOptions For(KeySelector range) => new() { Key = range.Key, RangeEnd = range.RangeEnd };
}
