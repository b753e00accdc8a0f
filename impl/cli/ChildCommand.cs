using System.ComponentModel;
using System.Diagnostics;
using Vigil.Cli.Go;
using Vigil.Seams.Hosting;

namespace Vigil.Cli;

/// <summary>
/// A child process that a command runs. Its input is empty, and its output goes to the same place as ours.
/// </summary>
/// <param name="words">The program and its arguments; at least one.</param>
/// <exception cref="CliException">A word is not UTF-8; the runtime would pass on a different one.</exception>
internal sealed class ChildCommand(IReadOnlyList<string> words)
{
    private readonly string[] _words = [.. words.Select(word => ByteText.Demand("the command to run", word))];

    /// <summary>Runs the process until it exits.</summary>
    /// <param name="environment">Additional environment variables.</param>
    /// <param name="cancellationToken">Stops waiting, without ending the process.</param>
    /// <param name="kill">Kills the process and its descendants.</param>
    /// <returns>The exit code, and a description of the failure with Go's text; null if it succeeded.</returns>
    public async Task<(int ExitCode, string? Failure)> RunAsync(
        IReadOnlyDictionary<string, string> environment,
        CancellationToken cancellationToken,
        CancellationToken kill = default)
    {
        if (FindProgram() is not { } program)
        {
            return (ExitCodes.Error, $"exec: {GoQuote.Quote(_words[0])}: executable file not found in $PATH");
        }

        var start = new ProcessStartInfo(program, _words.Skip(1)) { RedirectStandardInput = true };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        try
        {
            using var process = Process.Start(start) ?? throw new Win32Exception();
            process.StandardInput.Close();
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, kill);
            try
            {
                await process.WaitForExitAsync(either.Token);
            }
            catch (OperationCanceledException) when (kill.IsCancellationRequested)
            {
                await KillAsync(process);
            }

            return (process.ExitCode, process.ExitCode == 0 ? null : $"exit status {process.ExitCode}");
        }
        catch (Win32Exception) when (!File.Exists(program))
        {
            return (ExitCodes.Error, $"fork/exec {program}: no such file or directory");
        }
        catch (Win32Exception)
        {
            return (ExitCodes.Error, $"fork/exec {program}: permission denied");
        }
    }

    /// <exception cref="CliException">A process belongs to another user.</exception>
    private static async Task KillAsync(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (Exception e) when (e is AggregateException or Win32Exception)
        {
            throw new CliException(
                $"process {process.Id} and its children must stop, but can't be killed: {e.Message}");
        }

        await process.WaitForExitAsync();
    }

    private string? FindProgram() =>
        SearchPath.IsBareName(_words[0]) ? SearchPath.Find(_words[0]).FirstOrDefault() : _words[0];
}
