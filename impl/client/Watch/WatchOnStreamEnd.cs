namespace Vigil.Client;

/// <summary>Why a watch has left its stream, and so how it continues.</summary>
internal enum WatchOnStreamEnd
{
    /// <summary>The watch is still on its stream.</summary>
    None,

    /// <summary>The stream or the watch has failed, or the consumer has ended the watch.</summary>
    Broken,

    /// <summary>The watch continues immediately on a stream that it can share.</summary>
    Moved,

    /// <summary>The watch can't share a stream now, and continues immediately on a stream of its own.</summary>
    Separated,
}
