using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using CliWrap;
using CliWrap.Buffered;

namespace Vigil.Sim.Audit;

/// <summary>A server program that speaks etcd's protocol, and how to start its members.</summary>
/// <param name="Name">The name for reports.</param>
/// <param name="Command">The program and its arguments, with placeholders for what differs between members.</param>
/// <param name="Settings">
/// The flags for each setting, with <c>{}</c> as the placeholder for the value. Settings not listed keep their
/// defaults.
/// </param>
internal sealed record ServerProgram(
    string Name, IReadOnlyList<string> Command, IReadOnlyDictionary<Setting, string[]> Settings)
{
    private static readonly TimeSpan VersionTimeout = TimeSpan.FromSeconds(30);

    private static readonly string[] Placeholders =
        ["{name}", "{data}", "{client}", "{peer}", "{advertised}", "{cluster}", "{state}"];

    private static readonly string[] Serve =
    [
        "--name", "{name}", "--data-dir", "{data}",
        "--listen-client-urls", "{client}", "--advertise-client-urls", "{client}",
        "--listen-peer-urls", "{peer}", "--initial-advertise-peer-urls", "{advertised}",
        "--initial-cluster", "{cluster}", "--initial-cluster-state", "{state}",
    ];

    /// <summary>Whether the laws that only Vigil guarantees are checked too.</summary>
    public bool IsVigil { get; private init; }

    /// <summary>etcd, given the path of its program.</summary>
    public static ServerProgram Etcd(string path) => Etcd(path, ReadVersion(path));

    /// <summary>etcd, given the path of its program and what <c>--version</c> prints.</summary>
    public static ServerProgram Etcd(string path, string version)
    {
        // etcd 3.6 has both forms of these flags, and 3.7 only the short one.
        var isOld = version.StartsWith("etcd Version: 3.4.", StringComparison.Ordinal)
            || version.StartsWith("etcd Version: 3.5.", StringComparison.Ordinal);
        var prefix = isOld ? "--experimental-" : "--";
        return new ServerProgram("etcd", [path, .. Serve], new Dictionary<Setting, string[]>
        {
            [Setting.ProgressMs] = [$"{prefix}watch-progress-notify-interval", "{}ms"],
            [Setting.SnapshotCount] = ["--snapshot-count", "{}"],
            [Setting.CompactionBatch] = [$"{prefix}compaction-batch-limit", "{}"],
        });
    }

    /// <summary>Vigil, given the path of its program or assembly.</summary>
    public static ServerProgram Vigil(string path) => new(
        "vigil",
        [.. ServerProcess.CommandFor(path), "serve", .. Serve, "--log-level", "warn"],
        new Dictionary<Setting, string[]> { [Setting.ProgressMs] = ["--watch-progress-notify-interval", "{}ms"] })
    {
        IsVigil = true,
    };

    /// <summary>Vigil with a short Raft log, so that members that were away receive snapshots.</summary>
    public static ServerProgram VigilWithShortLog(string path) =>
        Vigil(path).WithFlags("--snapshot-bytes", "262144", "--snapshot-catchup-entries", "200");

    /// <summary>Another server, given its command line.</summary>
    /// <exception cref="AuditException">A placeholder is missing that must differ between members.</exception>
    public static ServerProgram Other(string commandLine)
    {
        var words = commandLine.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string[] needed = ["{data}", "{client}"];
        if (needed.FirstOrDefault(place => !commandLine.Contains(place, StringComparison.Ordinal)) is { } missing)
        {
            throw new AuditException(
                $"--server lacks {missing}. Specify a command line with {string.Join(", ", Placeholders)} "
                + "where members differ, such as 'server --data {data} --listen {client}'.");
        }

        return new ServerProgram(Path.GetFileName(words[0]), words, new Dictionary<Setting, string[]>());
    }

    /// <summary>Appends flags, which override earlier flags and can contain placeholders.</summary>
    public ServerProgram WithFlags(params IEnumerable<string> flags) => this with { Command = [.. Command, .. flags] };

    /// <summary>Appends the flags of the settings that the program supports.</summary>
    public ServerProgram WithSettings(IReadOnlyDictionary<Setting, int> settings) => WithFlags(
        from setting in settings
        from flag in Settings.GetValueOrDefault(setting.Key, [])
        select flag.Replace("{}", setting.Value.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal));

    /// <summary>Returns the command that starts a member.</summary>
    public ProcessStartInfo CommandFor(MemberPlace place)
    {
        string[] values =
            [place.Name, place.Data, place.Url, place.PeerUrl, place.AdvertisedUrl, place.Cluster, place.State];
        return new ProcessStartInfo(Fill(Command[0]), Command.Skip(1).Select(Fill));

        string Fill(string word)
        {
            for (var i = 0; i < values.Length; i++)
            {
                word = word.Replace(Placeholders[i], values[i], StringComparison.Ordinal);
            }

            return word;
        }
    }

    /// <returns>Empty if the program does not tell; the start of a member then reports what is wrong with it.</returns>
    private static string ReadVersion(string path)
    {
        using var timeout = new CancellationTokenSource(VersionTimeout, TimeProvider.System);
        var command = new Command(path).WithArguments("--version").WithValidation(CommandResultValidation.None);
        try
        {
            return command.ExecuteBufferedAsync(timeout.Token).GetAwaiter().GetResult().StandardOutput;
        }
        catch (Exception e) when (e is Win32Exception or OperationCanceledException)
        {
            return "";
        }
    }
}

/// <summary>The addresses and data directory of a member.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="Data">The data directory.</param>
/// <param name="Url">The client URL.</param>
/// <param name="PeerUrl">The URL at which it listens for peers.</param>
/// <param name="AdvertisedUrl">
/// The peer URL that it advertises, which can be a proxy in front of <paramref name="PeerUrl"/>.
/// </param>
/// <param name="Cluster">The initial members.</param>
/// <param name="State">The initial cluster state: <c>new</c>, or <c>existing</c> for a member that joins.</param>
internal sealed record MemberPlace(
    string Name, string Data, string Url, string PeerUrl, string AdvertisedUrl, string Cluster, string State);
