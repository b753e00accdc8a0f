namespace Vigil.Sim.Engine;

/// <summary>Describes how to generate the shrunk input of a property again.</summary>
/// <param name="Text">The input as the failure message shows it, to detect a changed generator.</param>
/// <param name="RandomSeed">The seed of FsCheck's random number generator for the original input.</param>
/// <param name="RandomGamma">The increment of that generator.</param>
/// <param name="Size">FsCheck's size parameter for the original input.</param>
/// <param name="SearchSeed">The first seed of each search for a failing schedule.</param>
/// <param name="FailedChecks">
/// The indexes of the calls of <c>Check</c> that failed, where 0 is the first call for the original input. They
/// determine the path that shrinking takes. The schedule belongs to the last one. For a failure outside <c>Check</c>,
/// they are the indexes of the property's own cases, if it has any.
/// </param>
internal sealed record PropertyInput(
    string Text, ulong RandomSeed, ulong RandomGamma, int Size, ulong SearchSeed, IReadOnlyList<int> FailedChecks);
