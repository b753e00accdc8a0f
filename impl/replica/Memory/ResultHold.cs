namespace Vigil.Replica;

/// <summary>The memory that <see cref="HeapBudget"/> has granted to a result.</summary>
internal readonly record struct ResultHold(ResultKind Kind, long Bytes);

/// <summary>The kinds of results, which differ in how long they hold their memory.</summary>
internal enum ResultKind
{
    /// <summary>The result of a call. It becomes the application's data as soon as it has been read.</summary>
    Call,

    /// <summary>A batch or a page, which an enumerator holds until its consumer advances.</summary>
    Piece,

    /// <summary>A snapshot, a revision or a value that an enumerator holds, and that exceeds a piece.</summary>
    Large,
}
