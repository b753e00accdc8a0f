using System.Diagnostics;
using System.Text;
using Vigil.Sim.Audit.Servers;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>Runs <c>vigil serve</c> in a separate process, which can be killed.</summary>
internal sealed class VigilProcess : IDisposable
{
    private readonly ServerProcess _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();
    private readonly TaskCompletionSource _serves = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private VigilProcess(
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string>? variables = null,
        int? maxOpenFiles = null)
    {
        // The gate names the packed program, which is compiled ahead of time.
        var server = Environment.GetEnvironmentVariable(TestVariables.Server)
            ?? typeof(Vigil.Cli.VigilCommand).Assembly.Location;
        string[] serve = [server, "serve", .. arguments];
        var start = maxOpenFiles is null
            ? new ProcessStartInfo("dotnet", serve)
            : new ProcessStartInfo("/bin/sh", ["-c", $"ulimit -n {maxOpenFiles}; exec dotnet \"$@\"", "sh", .. serve]);

        // Saves memory and threads, as three members and a test share few cores.
        start.Environment["DOTNET_gcServer"] = "0";
        start.Environment["DOTNET_TieredPGO"] = "0";
        foreach (var (name, value) in variables ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        _process = new ServerProcess(start, AddOutput, line => Add(_errors, line));
    }

    /// <summary>Everything that it has written to stdout so far.</summary>
    public string Output => Read(_output);

    /// <summary>Everything that it has written to stderr so far.</summary>
    public string Errors => Read(_errors);

    /// <summary>Starts a server and waits until it serves.</summary>
    public static Task<VigilProcess> ServeAsync(params string[] arguments) => ServingAsync(arguments, Start(arguments));

    /// <summary>Starts a server that may have few open files, and waits until it serves.</summary>
    public static Task<VigilProcess> ServeAsync(int maxOpenFiles, params string[] arguments) =>
        ServingAsync(arguments, new VigilProcess(arguments, maxOpenFiles: maxOpenFiles));

    /// <summary>Starts a server that may refuse to run.</summary>
    public static VigilProcess Start(params string[] arguments) => new(arguments);

    /// <summary>Starts a server with additional environment variables.</summary>
    public static VigilProcess Start(IReadOnlyDictionary<string, string> variables, params string[] arguments) =>
        new(arguments, variables);

    private static async Task<VigilProcess> ServingAsync(string[] arguments, VigilProcess process)
    {
        var exit = process.ExitAsync();
        if (await Task.WhenAny(process._serves.Task, exit) == exit)
        {
            var exitCode = await exit;
            Assert.Fail(
                $"vigil serve {string.Join(' ', arguments)}: exit {exitCode}\n{process.Output}{process.Errors}");
        }

        return process;
    }

    /// <summary>Kills it immediately with SIGKILL.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await ExitAsync();
    }

    /// <summary>Stops it gracefully with SIGTERM, and returns its exit code.</summary>
    public Task<int> TerminateAsync()
    {
        Assert.Null(_process.ExitCode);
        _process.Terminate();
        return ExitAsync();
    }

    /// <summary>Waits until it ends.</summary>
    public Task<int> ExitAsync() => _process.WaitForExitAsync(Deadline.Token);

    public void Dispose() => _process.Dispose();

    private void AddOutput(string line)
    {
        Add(_output, line);
        if (line.StartsWith("The data are in ", StringComparison.Ordinal))
        {
            _serves.TrySetResult();
        }
    }

    private static void Add(StringBuilder text, string line)
    {
        lock (text)
        {
            text.Append(line).Append('\n');
        }
    }

    private static string Read(StringBuilder text)
    {
        lock (text)
        {
            return text.ToString();
        }
    }
}
