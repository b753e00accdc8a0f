namespace Vigil.Model;

/// <summary>The result of one request.</summary>
/// <param name="Next">The state after the request; the same object when nothing changed.</param>
/// <param name="Response">The response.</param>
/// <param name="Changes">The changes in sub-revision order; empty exactly when no revision was created.</param>
internal readonly record struct StepResult(State Next, Response Response, IReadOnlyList<Change> Changes);
