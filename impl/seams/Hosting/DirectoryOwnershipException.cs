namespace Vigil.Seams.Hosting;

/// <summary>A directory can't be held, or is no longer at its path. The message includes what to do.</summary>
internal sealed class DirectoryOwnershipException(string message) : IOException(message)
{
    /// <summary>Finds this exception among the causes of a failure; null if the failure has another cause.</summary>
    public static DirectoryOwnershipException? In(Exception? failure) =>
        failure is null ? null : failure as DirectoryOwnershipException ?? In(failure.InnerException);
}
