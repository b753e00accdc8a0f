using System.Text;
using CliWrap;
using CliWrap.Buffered;

namespace Vigil.Tests.Support;

/// <summary>Describes and runs the programs of tests. For signals, start a <see cref="ChildProcess"/>.</summary>
internal static class Programs
{
    /// <summary>Describes a program that runs in the root of the repository, and may have any exit code.</summary>
    public static Command Of(string program, params IEnumerable<string> arguments) => new Command(program)
        .WithArguments(arguments)
        .WithWorkingDirectory(Repository.Root)
        .WithValidation(CommandResultValidation.None)

        // The simulator optimizes each method at once, which doubles the time of the short runs of tests.
        .WithVariable("DOTNET_TC_QuickJit", "1");

    /// <summary>Adds an environment variable, or removes it if the value is null.</summary>
    public static Command WithVariable(this Command command, string name, string? value) =>
        command.WithEnvironmentVariables(variables => variables.Set(command.EnvironmentVariables).Set(name, value));

    /// <inheritdoc cref="RunAsync"/>
    public static (int ExitCode, string Output, string Errors) Run(this Command command) =>
        Task.Run(() => command.RunAsync()).GetAwaiter().GetResult();

    /// <summary>Runs a program until it ends. If it takes too long, it is killed with its children.</summary>
    public static async Task<(int ExitCode, string Output, string Errors)> RunAsync(
        this Command command, Encoding? encoding = null, CancellationToken cancellationToken = default)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Hang.Timeout);
        try
        {
            var result = await command.ExecuteBufferedAsync(encoding ?? Encoding.UTF8, timeout.Token);
            return (result.ExitCode, result.StandardOutput, result.StandardError);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"{command} did not end in time.", e);
        }
    }
}
