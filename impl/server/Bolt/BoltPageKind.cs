namespace Vigil.Server.Bolt;

/// <summary>What a page of a bbolt file contains.</summary>
internal enum BoltPageKind
{
    /// <summary>The first keys of child pages.</summary>
    Branch = 1,

    /// <summary>Keys with their values.</summary>
    Leaf = 2,

    /// <summary>A <see cref="BoltMeta"/>.</summary>
    Meta = 4,

    /// <summary>The ids of free pages.</summary>
    Freelist = 16,
}
