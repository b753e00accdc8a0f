using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>Represents the outcome of a transaction that was applied exactly once.</summary>
/// <param name="Succeeded">
/// <see langword="true"/> if the comparisons succeeded and the success operations ran; <see langword="false"/> if the
/// failure operations ran.
/// </param>
/// <param name="Revision">
/// The store's revision after the transaction. If the transaction wrote any keys, this is the revision of those writes.
/// </param>
/// <param name="Responses">
/// The responses to the operations, in order. The value is <see langword="null"/> if the server's response was lost and
/// only the outcome is known.
/// </param>
public sealed record CommitResult(bool Succeeded, long Revision, IReadOnlyList<ResponseOp>? Responses);
