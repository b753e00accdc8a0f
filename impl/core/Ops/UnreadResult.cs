namespace Vigil.Core;

/// <summary>Stands for a result whose key-value pairs an <see cref="UnreadAnswer"/> has yet to find and read.</summary>
/// <param name="Range">The pairs: those of a range request, or those that a write has replaced.</param>
/// <param name="Write">The result of that write, without them; null for a range request.</param>
internal sealed record UnreadResult(FoundRange Range, OpResult? Write = null) : OpResult(Revision: 0)
{
    /// <summary>Whether a result is one of these, or contains one.</summary>
    public static bool IsIn(OpResult result) =>
        result is UnreadResult || (result is TxnResult txn && txn.Responses.Any(IsIn));
}
