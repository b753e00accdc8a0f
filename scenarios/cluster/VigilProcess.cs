using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>Runs <c>vigil serve</c> in a separate process, which can be killed.</summary>
internal sealed class VigilProcess : IDisposable
{
    private const int SigTerm = 15;

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();
    private readonly TaskCompletionSource<bool> _serves = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private VigilProcess(
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string>? variables = null,
        int? maxOpenFiles = null)
    {
        var start = new ProcessStartInfo(maxOpenFiles is null ? "dotnet" : "/bin/sh")
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (maxOpenFiles is not null)
        {
            start.ArgumentList.Add("-c");
            start.ArgumentList.Add($"ulimit -n {maxOpenFiles}; exec dotnet \"$@\"");
            start.ArgumentList.Add("sh");
        }

        // The gate names the packed program, which is compiled ahead of time.
        start.ArgumentList.Add(
            Environment.GetEnvironmentVariable(TestVariables.Server)
            ?? typeof(Vigil.Cli.VigilCommand).Assembly.Location);
        start.ArgumentList.Add("serve");
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        // Saves memory and threads, as three members and a test share few cores.
        start.Environment["DOTNET_gcServer"] = "0";
        start.Environment["DOTNET_TieredPGO"] = "0";
        foreach (var (name, value) in variables ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Add(_output, line.Data);
        _process.ErrorDataReceived += (_, line) => Add(_errors, line.Data);
        _process.Exited += (_, _) => _serves.TrySetResult(false);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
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
        if (!await process._serves.Task.WaitAsync(Deadline.Token))
        {
            var exitCode = await process.ExitAsync();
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
        Assert.Equal(0, Kill(_process.Id, SigTerm));
        return ExitAsync();
    }

    /// <summary>Waits until it ends.</summary>
    public async Task<int> ExitAsync()
    {
        await _process.WaitForExitAsync(Deadline.Token);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            _process.WaitForExit();
        }

        _process.Dispose();
    }

    private void Add(StringBuilder text, string? line)
    {
        lock (text)
        {
            text.Append(line).Append(line is null ? "" : "\n");
        }

        if (text == _output && line is not null && line.StartsWith("The data are in ", StringComparison.Ordinal))
        {
            _serves.TrySetResult(true);
        }
    }

    private static string Read(StringBuilder text)
    {
        lock (text)
        {
            return text.ToString();
        }
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int signal);
}
