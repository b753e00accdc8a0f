namespace Vigil.Sim.Etcd;

/// <summary>The keys and values from which a script was generated.</summary>
/// <param name="Prefix">The prefix of the keys.</param>
/// <param name="Keys">The keys, with their prefix.</param>
/// <param name="HasOwnNames">Whether the test has chosen the names of the keys.</param>
/// <param name="Values">The values that the test has chosen; null for unique numbers.</param>
internal sealed record ScriptData(
    string Prefix, IReadOnlyList<string> Keys, bool HasOwnNames, IReadOnlyList<string>? Values)
{
    /// <summary>A key of another service with a similar name, such as <c>c2/a</c>; null if none exists.</summary>
    public string? Neighbor => Prefix is [_, .., var separator] && !char.IsLetterOrDigit(separator)
        ? $"{Prefix[..^1]}2{separator}{Keys[0][Prefix.Length..]}"
        : null;

    /// <summary>The keys just outside the prefix. Unless the test names its keys, also those just inside.</summary>
    public string[] BoundaryKeys
    {
        get
        {
            string[] outside = Prefix is [.. var stem, var last] && char.IsAscii(last)
                ? [stem + (char)(last + 1), stem]
                : [];
            string[] inside = HasOwnNames ? [] : [Prefix, Prefix + "\U0010FFFF", Keys[0] + "\0", Keys[0] + "/x"];
            return [.. outside.Concat(inside).Append(Keys[0]).Where(static key => key.Length > 0)];
        }
    }
}
