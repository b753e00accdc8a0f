using Vigil.Seams.Hosting;
using Vigil.Storage;

namespace Vigil.Server.Hosting;

/// <summary>Explains a disk failure in one line, with the directory, the cause and a remedy.</summary>
internal static class DiskErrors
{
    private const string Kept = "Nothing that was acknowledged is lost";

    /// <summary>EIO, ENFILE and EMFILE.</summary>
    private const int DeviceFailed = 5;
    private const int TooManyFilesOfAll = 23;
    private const int TooManyFiles = 24;

    /// <summary>Explains a failure.</summary>
    /// <param name="directory">The member's data directory.</param>
    /// <param name="failure">The exception as it was thrown.</param>
    public static string Explain(string? directory, Exception failure)
    {
        if (DirectoryOwnershipException.In(failure) is { } unowned)
        {
            return unowned.Message;
        }

        var cause = CausesOf(failure).Last().Message.TrimEnd('.');
        var (problem, remedy) =
            DiskSpace.IsFull(failure) ? ($"the disk of --data-dir {directory} is full", "free some disk space")
            : Has(failure, TooManyFiles) ? (
                $"--data-dir {directory} can't be written: this process has reached its limit on open files, which"
                + " connections count towards",
                "raise the limit (ulimit -n, or LimitNOFILE= of the systemd unit)")
            : Has(failure, TooManyFilesOfAll) ? (
                $"--data-dir {directory} can't be written: this machine has reached its limit on open files",
                "raise the limit (sysctl fs.file-max), or stop the processes that have many files open")
            : IsDenied(failure) ? ($"--data-dir {directory} can't be written: {cause}", "grant this user write access")
            : ($"the disk of --data-dir {directory} failed: {cause}", "check the disk");
        return $"{problem}. {Kept}: {remedy}, and start again";
    }

    /// <summary>Whether the failure is a missing permission and not a fault of the disk.</summary>
    public static bool IsDenied(Exception failure) =>
        CausesOf(failure).Any(static cause => cause is UnauthorizedAccessException);

    /// <summary>
    /// Whether a directory could not be created for another reason than its path: the disk is full or failed, or too
    /// many files are open.
    /// </summary>
    public static bool IsUnrelatedToPath(Exception failure) =>
        DiskSpace.IsFull(failure) || Has(failure, DeviceFailed, TooManyFiles, TooManyFilesOfAll);

    private static bool Has(Exception failure, params int[] errors) =>
        CausesOf(failure).Any(cause => cause is IOException && errors.Contains(cause.HResult));

    private static IEnumerable<Exception> CausesOf(Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            yield return cause;
        }
    }
}
