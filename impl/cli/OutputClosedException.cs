namespace Vigil.Cli;

/// <summary>The reader of the output is gone, as with <c>head</c>: the command ends without a message.</summary>
internal sealed class OutputClosedException() : Exception("The output was closed by its reader.");
