using System.CommandLine;
using Vigil.Cli.Serve;
using Vigil.Replica;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Commands;

/// <summary>The flags of <c>snapshot restore</c>, the same as etcdutl's.</summary>
internal sealed class RestoreSyntax
{
    /// <summary>The limit of the integers that clients with floating-point numbers can read.</summary>
    private const long MaxBump = 1L << 53;

    private readonly Option<string> _dataDir =
        new("--data-dir") { Description = "The directory to write; it must be empty or not exist" };
    private readonly Option<string> _name = Text("--name", "The member's name", "default");
    private readonly Option<string?> _initial = new("--initial-cluster")
    {
        Description = "The members of the new cluster; the default is this member alone",
        HelpName = "members",
    };
    private readonly Option<string> _token = Text(
        "--initial-cluster-token",
        "A token that distinguishes clusters with the same member names and addresses",
        "etcd-cluster");
    private readonly Option<string> _advertise = Text(
        "--initial-advertise-peer-urls",
        "The URLs at which other members will reach this member",
        "http://127.0.0.1:2380");
    private readonly Option<bool> _skipHashCheck = Flag.Create(
        "--skip-hash-check", "Accept the file even if its checksum is missing or wrong");
    private readonly Option<long> _bump = new("--bump-revision")
    {
        Description = "Increase the revision by at least this amount",
        HelpName = "count",
    };
    private readonly Option<bool> _mark = Flag.Create(
        "--mark-compacted",
        "Compact up to the increased revision, so that older watches are canceled; required with --bump-revision");

    private readonly Option<string?> _walDir = new("--wal-dir") { Description = "Refused", Hidden = true };
    private readonly Option<long> _memoryMap = new("--initial-memory-map-size")
    {
        Description = "Has no effect: no file is mapped into memory",
        Hidden = true,
    };

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])
        [
            _dataDir, _name, _initial, _token, _advertise, _skipHashCheck, _bump, _mark, _walDir, _memoryMap,
        ])
        {
            command.Options.Add(option);
        }
    }

    public bool SkipsHashCheck(ParseResult parsed) => parsed.GetValue(_skipHashCheck);

    /// <summary>Whether the command line specifies the members.</summary>
    public bool SpecifiesMembers(ParseResult parsed) => IsWritten(parsed, _initial) || IsWritten(parsed, _advertise);

    /// <exception cref="CliException">
    /// A flag is invalid, or one of two flags that belong together is missing.
    /// </exception>
    public long ReadBump(ParseResult parsed)
    {
        var bump = parsed.GetValue(_bump);
        if (bump is < 0 or > MaxBump)
        {
            throw CliException.BadArguments($"--bump-revision is {bump}; it must be between 0 and {MaxBump}");
        }

        return parsed.GetValue(_mark) == bump > 0
            ? bump
            : throw CliException.BadArguments("--mark-compacted required if --bump-revision > 0, disallowed otherwise");
    }

    /// <param name="parsed">The parsed command line.</param>
    /// <param name="known">
    /// The members to use unless the command line specifies others; empty for a single member.
    /// </param>
    /// <exception cref="CliException">The flags do not identify one of the members.</exception>
    /// <exception cref="StartException">The members are inconsistent.</exception>
    public (string Directory, InitialCluster Cluster, Api.Member Member) Read(
        ParseResult parsed, IReadOnlyList<Founder> known)
    {
        if (parsed.GetValue(_walDir) is { Length: > 0 })
        {
            throw CliException.BadArguments(
                $"{_walDir.Name}: the WAL is always in --data-dir; omit this flag, and put --data-dir on the disk meant"
                + " for the WAL");
        }

        var name = parsed.GetRequiredValue(_name);
        if (known.Count > 0 && !SpecifiesMembers(parsed))
        {
            return Read(parsed, known, known.Count == 1 && !IsWritten(parsed, _name) ? known[0].Name : name);
        }

        var urls = ServeClusterSyntax.Split(
            _advertise.Name, parsed.GetRequiredValue(_advertise), ExitCodes.Error);
        var text = parsed.GetValue(_initial) ?? string.Join(',', urls.Select(url => $"{name}={url}"));
        var cluster = InitialCluster.Parse(text, parsed.GetRequiredValue(_token));
        return (DirectoryOf(parsed, name), cluster, cluster.Find(name, urls));
    }

    private (string Directory, InitialCluster Cluster, Api.Member Member) Read(
        ParseResult parsed, IReadOnlyList<Founder> known, string name)
    {
        var self = known.FirstOrDefault(member => member.Name == name) ?? throw CliException.BadArguments(
            $"no member of etcd's cluster is called {name}: the members are"
            + $" {string.Join(", ", known.Select(member => member.Name))}. Specify one of these names as --name, or"
            + " list the members of a new cluster in --initial-cluster");
        var text = string.Join(
            ',', known.SelectMany(member => member.PeerUrls.Select(url => $"{member.Name}={url}")));
        var cluster = InitialCluster.Parse(text, parsed.GetRequiredValue(_token));
        return (DirectoryOf(parsed, name), cluster, cluster.Find(name, [.. self.PeerUrls]));
    }

    private string DirectoryOf(ParseResult parsed, string name) =>
        Path.GetFullPath(
            parsed.GetValue(_dataDir) is { Length: > 0 } given ? given : ServeClusterSyntax.DefaultDirectory(name));

    private static bool IsWritten(ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };

    private static Option<string> Text(string name, string description, string otherwise) =>
        new(name) { Description = description, DefaultValueFactory = _ => otherwise };
}
