using Vigil.Seams.Hosting;

namespace Vigil.Tests.Support;

/// <summary>
/// A program that tests use and that a machine may lack. Such tests have the category <c>Tools</c>, and fail without
/// it. Tests start no programs except these and <c>dotnet</c>, and never install any.
/// </summary>
internal sealed class Tool
{
    /// <summary>A headless browser.</summary>
    public const string Chromium = "chromium";

    /// <summary>Runs the scripts in <c>deploy/</c>.</summary>
    public const string Bash = "bash";

    /// <summary>Locks a file from another process.</summary>
    public const string Flock = "flock";

    /// <summary>Resets signal handlers as in a terminal.</summary>
    public const string Env = "env";

    /// <summary>Checks systemd units, without a running systemd.</summary>
    public const string SystemdAnalyze = "systemd-analyze";

    /// <summary>A C compiler, for a library that lets system calls fail.</summary>
    public const string Cc = "cc";

    /// <summary>Gives a process mounts of its own, which end with it. Only root may do that.</summary>
    public const string Mounts = "unshare";

    /// <summary>The original, whose answers Vigil should give.</summary>
    public const string Etcd = "etcd";

    /// <summary>An etcd of version 3.5 or later.</summary>
    public const string NewerEtcd = "newer-etcd";

    /// <summary>A proxy for gRPC.</summary>
    public const string Nginx = "nginx";

    /// <summary>Restores snapshots for etcd, up to version 3.5.</summary>
    public const string Etcdctl = "etcdctl";

    private static readonly Dictionary<string, Tool> All = new(StringComparer.Ordinal)
    {
        [Chromium] = new("Chromium", "chromium", "chromium-browser", "google-chrome")
        {
            Variable = TestVariables.Chromium,
        },
        [Bash] = new("bash", "bash"),
        [Cc] = new("C compiler", "cc"),
        [Etcd] = new("etcd", "etcd"),
        [NewerEtcd] = new("etcd 3.5 or later", "etcd")
        {
            Variable = TestVariables.NewerEtcd,
            Probe = ["--enable-log-rotation", "--version"],
        },
        [Etcdctl] = new("etcdctl that restores snapshots", "etcdctl")
        {
            Probe = ["snapshot", "restore", "--data-dir", "none", "--help"],
        },
        [Flock] = new("util-linux' flock", "flock"),
        [Env] =
            new("env with --default-signal, as GNU's from 8.31 on", "env") { Probe = ["--default-signal=INT", "true"] },
        [Mounts] = new("unshare that may mount, and mkfs.ext4", "unshare") { Probe = ["--mount", "mkfs.ext4", "-V"] },
        [Nginx] = new("nginx", "nginx"),
        [SystemdAnalyze] = new("systemd-analyze", "systemd-analyze"),
    };

    private readonly string _what;
    private readonly string[] _programs;
    private readonly Lazy<string?> _path;

    private Tool(string what, params string[] programs)
    {
        _what = what;
        _programs = programs;
        _path = new Lazy<string?>(Find);
    }

    /// <summary>The environment variable that names the program; null if it is always taken from PATH.</summary>
    private string? Variable { get; init; }

    /// <summary>Arguments with which the right program succeeds; null if its name is sufficient.</summary>
    private string[]? Probe { get; init; }

    /// <summary>The path of a tool.</summary>
    /// <exception cref="InvalidOperationException">The tool is missing.</exception>
    public static string PathOf(string tool)
    {
        var it = All[tool];
        var advice = it.Variable is { } variable ? $", or name it in {variable}" : "";
        return it._path.Value ?? throw new InvalidOperationException(
            $"There is no {it._what} on PATH (looked for {string.Join(", ", it._programs)}): install it{advice}.");
    }

    private string? Find()
    {
        if (Variable is not null && Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named)
        {
            return named;
        }

        return _programs.SelectMany(SearchPath.Find).FirstOrDefault(Passes);
    }

    private bool Passes(string path) => Probe is null || Programs.Of(path, Probe).Run().ExitCode == 0;
}
