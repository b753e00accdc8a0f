using System.CommandLine;
using Vigil.Seams.Hosting;
using Vigil.Sim.Audit;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Cli;

/// <summary>The options that select the server to audit, shared by all audit commands.</summary>
internal static class TargetOptions
{
    public static readonly Option<string?> Etcd = new("--etcd")
    {
        Description = "The etcd executable to test, such as /usr/bin/etcd. The test starts, stops and kills the "
            + "members itself.",
        HelpName = "path",
    };

    public static readonly Option<string?> Vigil = new("--vigil")
    {
        Description = "The Vigil executable to test: vigil or vigil.dll.",
        HelpName = "path",
    };

    public static readonly Option<string?> Server = new("--server")
    {
        Description = "The command line that starts a member of another etcd-compatible server. It can contain these "
            + "placeholders: {name} (member name), {data} (data directory), {client} (client URL), {peer} (peer URL to "
            + "listen on), {advertised} (advertised peer URL), {cluster} (initial cluster) and {state} (initial "
            + "cluster state).",
        HelpName = "command",
    };

    public static readonly Option<string[]> Endpoints = new("--endpoints")
    {
        Description = "The client URLs of running members to test, such as http://host:2379, separated by commas or "
            + "spaces. Their store must be empty.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "url",
    };

    public static readonly Option<bool> Wipe = new("--wipe")
    {
        Description = "With --endpoints: delete all data in the store before the test.",
    };

    public static readonly Option<string?> DataDir = new("--data-dir")
    {
        Description = "A new or empty folder for the members' data and logs. The default is a temporary folder.",
        HelpName = "folder",
    };

    public static readonly Option<int> Timeout = new("--patience")
    {
        Description = "The time that the members get to recover after the last fault, in seconds.",
        DefaultValueFactory = static _ => 20,
        HelpName = "seconds",
    };

    public static readonly Option<bool> Strict = new("--strict")
    {
        Description = "Also check the guarantees that Vigil gives but etcd does not. This option is always on with "
            + "--vigil.",
    };

    public static readonly Option<string[]> Except = new("--except")
    {
        Description = "The names of properties whose violations are ignored.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "property",
    };

    public static readonly Option<Sim.Etcd.AdapterFeatures[]> Without = new("--without")
    {
        Description = "The features that the server lacks, such as Sorting or SharedStreams. A call that fails with "
            + "Unimplemented is left out without this option.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "feature",
    };

    /// <summary>Adds the options to a command.</summary>
    public static void AddTo(Command command)
    {
        Option[] options = [Etcd, Vigil, Server, Endpoints, Wipe, DataDir, Timeout, Strict, Except, Without];
        foreach (var option in options)
        {
            command.Options.Add(option);
        }

        command.Needs(Endpoints, "applies only to --endpoints.", Wipe);
        command.Excludes(Endpoints, "applies only to members that the audit starts.", DataDir);
    }

    /// <summary>Returns the target that the options select.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="onlyKills">Whether all faults are kills of a single member, which work on every system.</param>
    /// <exception cref="AuditException">The options select no target, several, or one that does not exist.</exception>
    public static AuditTarget Read(ParseResult parsed, bool onlyKills = false)
    {
        var endpoints = (parsed.GetValue(Endpoints) ?? []).SelectMany(text => text.Split(',')).ToArray();
        ServerProgram?[] programs =
        [
            parsed.GetValue(Etcd) is { } etcd ? ServerProgram.Etcd(Program("--etcd", etcd)) : null,
            parsed.GetValue(Vigil) is { } vigil ? ServerProgram.VigilWithShortLog(Program("--vigil", vigil)) : null,
            parsed.GetValue(Server) is { } server ? ServerProgram.Other(server) : null,
        ];
        var program = programs.OfType<ServerProgram>().ToArray();
        if (program.Length + (endpoints.Length > 0 ? 1 : 0) != 1)
        {
            throw new AuditException("Specify one of --etcd, --vigil, --server and --endpoints.");
        }

        if (parsed.GetValue(Timeout) < 1)
        {
            throw new AuditException("--patience must be at least 1.");
        }

        var options = new RoundOptions
        {
            Timeout = TimeSpan.FromSeconds(parsed.GetValue(Timeout)),
            IsStrict = parsed.GetValue(Strict),
            Except = Laws(parsed.GetValue(Except) ?? []),
            Excluded = (parsed.GetValue(Without) ?? [])
                .Aggregate(Sim.Etcd.AdapterFeatures.None, (all, one) => all | one),
        };
        if (endpoints.Length == 0 && !onlyKills && !OperatingSystem.IsLinux())
        {
            throw new AuditException(
                "The audit can start, pause and partition servers only on Linux. Start the servers yourself, and "
                + "specify --endpoints.");
        }

        Array.ForEach(endpoints, url => Addresses.Of(url));
        return endpoints.Length > 0
            ? AuditTarget.Of(endpoints, parsed.GetValue(Wipe), options)
            : AuditTarget.Of(program[0], Data(parsed), options);
    }

    /// <summary>Returns the full path of a program.</summary>
    /// <exception cref="AuditException">The program does not exist.</exception>
    public static string Program(string option, string path)
    {
        if (File.Exists(path))
        {
            return Path.GetFullPath(path);
        }

        return SearchPath.IsBareName(path) && SearchPath.Find(path).FirstOrDefault() is { } found
            ? found
            : throw new AuditException($"{option}: {path} does not exist.");
    }

    private static string[] Laws(string[] names) =>
        names.FirstOrDefault(name => Law.All.All(law => law.Name != name)) is { } unknown
            ? throw new AuditException(
                $"--except: there is no property {unknown}. For the list, see docs/reference/guarantees.md.")
            : names;

    private static string Data(ParseResult parsed)
    {
        var given = parsed.GetValue(DataDir);
        if (given is not null && Directory.Exists(given) && Directory.EnumerateFileSystemEntries(given).Any())
        {
            throw new AuditException(
                $"--data-dir {given} is not empty. Specify an empty directory.");
        }

        return Path.GetFullPath(
            given ?? Path.Combine(Path.GetTempPath(), $"vigil-audit-{Environment.ProcessId}"));
    }
}
