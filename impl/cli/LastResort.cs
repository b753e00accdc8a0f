using Vigil.Cli.Serve;
using Vigil.Server.Hosting;

namespace Vigil.Cli;

/// <summary>Reports unexpected exceptions.</summary>
internal static class LastResort
{
    private const string Debug = "--debug";

    /// <summary>Reports an exception in one line, with its stack trace if that was requested.</summary>
    /// <param name="failure">The exception.</param>
    /// <param name="words">The command line.</param>
    /// <param name="errors">The output.</param>
    /// <returns>The exit code.</returns>
    public static int Report(Exception failure, IReadOnlyList<string> words, TextWriter errors)
    {
        var message = ByteText.Show(failure.Message.ReplaceLineEndings(" "));
        if (failure is IOException or UnauthorizedAccessException)
        {
            errors.WriteLine($"Error: {message}");
            return ExitCodes.Error;
        }

        if (failure.GetBaseException() is OutOfMemoryException)
        {
            errors.WriteLine($"Error: {MemoryTrouble.Explain()}");
            return words is [ServeCommand.Name, ..] ? ExitCodes.Broken : ExitCodes.Error;
        }

        // The server has no such flag, and the failure may not recur for a long time.
        var isServer = words is [ServeCommand.Name, ..];
        var isTraced = isServer || words.TakeWhile(word => word != "--").Any(word => word is Debug or $"{Debug}=true");
        errors.WriteLine(
            $"Error: {failure.GetType().Name}: {message} (this is a bug in vigil: please report it with "
            + (isTraced ? "the following stack trace)" : $"the output of {Debug})"));
        if (isTraced)
        {
            errors.WriteLine(failure);
        }

        return isServer ? ExitCodes.Broken : ExitCodes.Error;
    }
}
