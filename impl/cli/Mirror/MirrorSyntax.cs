using System.CommandLine;
using Vigil.Client;
using Vigil.Client.Hosting;

namespace Vigil.Cli.Mirror;

/// <summary>The flags of <c>make-mirror</c>, the same as etcdctl's.</summary>
internal sealed class MirrorSyntax
{
    private readonly Positionals _destination = new("destination", "The endpoints of the destination cluster");
    private readonly KeyOption _prefix = new("--prefix")
    {
        Description = "Mirror only keys with this prefix; all by default",
        DefaultValueFactory = _ => "",
    };
    private readonly KeyOption _newPrefix = new("--dest-prefix")
    {
        Description = "The prefix that replaces --prefix at the destination",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<bool> _isRooted = Flag.Create(
        "--no-dest-prefix", "Strip --prefix from the keys at the destination");
    private readonly Option<long> _revision = new("--rev")
    {
        Description = "Copy only the changes from this revision on, not the existing keys",
    };
    private readonly Option<int> _maxOps = new("--max-txn-ops")
    {
        Description = "Maximum number of operations in a transaction at the destination",
        DefaultValueFactory = _ => 128,
        HelpName = "count",
    };
    private readonly Option<string> _authority = Text(
        "--dest-cacert", "A PEM file with the CA certificates for verifying the destination",
        helpName: "file");
    private readonly Option<string> _certificate = Text(
        "--dest-cert", "A PEM file with the client certificate for the destination; also give --dest-key",
        helpName: "file");
    private readonly Option<string> _key = Text(
        "--dest-key", "A PEM file with the private key for --dest-cert",
        helpName: "file");
    private readonly Option<bool> _isPlain = Flag.Create(
        "--dest-insecure-transport",
        "Connect without TLS to a destination that has neither http:// nor https://; =false for TLS");
    private readonly Option<string> _user = Text(
        "--dest-user", "User name, or name:password, for the destination; prompts for a missing password");
    private readonly Option<string> _password = Text(
        "--dest-password", "The password, if --dest-user does not include it");

    public void AddTo(Command command)
    {
        _destination.AddTo(command);
        foreach (var option in (Option[])
        [
            _prefix, _newPrefix, _isRooted, _revision, _maxOps, _authority, _certificate, _key, _isPlain, _user,
            _password,
        ])
        {
            command.Options.Add(option);
        }
    }

    /// <returns>The prefix of the keys, and the one that replaces it at the destination.</returns>
    /// <exception cref="CliException">Two flags are contradictory.</exception>
    public (string Prefix, string NewPrefix) ReadPrefixes(ParseResult parsed)
    {
        var (prefix, newPrefix) = (parsed.GetRequiredValue(_prefix), parsed.GetRequiredValue(_newPrefix));
        return !parsed.GetValue(_isRooted) ? (prefix, newPrefix.Length > 0 ? newPrefix : prefix)
            : newPrefix.Length == 0 ? (prefix, "")
            : throw CliException.BadArguments(
                "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
    }

    /// <returns>The first revision to copy; 0 to copy the existing keys first.</returns>
    /// <exception cref="CliException">The revision is negative.</exception>
    public long ReadRevision(ParseResult parsed)
    {
        var revision = parsed.GetValue(_revision);
        return revision >= 0
            ? revision
            : throw CliException.BadArguments($"--rev is {revision}; it must not be negative");
    }

    /// <exception cref="CliException">The limit is too low for any change.</exception>
    public int MaxReadOps(ParseResult parsed)
    {
        var most = parsed.GetValue(_maxOps);
        return most > MirrorTarget.OpsOfSession
            ? most
            : throw CliException.BadArguments(
                $"--max-txn-ops is {most}; it must be at least {MirrorTarget.OpsOfSession + 1}");
    }

    /// <summary>Creates a client for the destination.</summary>
    /// <exception cref="CliException">A flag is invalid.</exception>
    public VigilClient Connect(ParseResult parsed, ClientFlags flags)
    {
        if (_destination.Read(parsed) is not [{ Length: > 0 } endpoints])
        {
            throw CliException.BadArguments("make-mirror takes one destination argument");
        }

        var tls = new VigilTlsOptions
        {
            TrustedCaFile = FileOf(parsed, _authority),
            CertFile = FileOf(parsed, _certificate),
            KeyFile = FileOf(parsed, _key),
        };
        var isPlain = parsed.GetResult(_isPlain) is not { Implicit: false } || parsed.GetValue(_isPlain);
        return flags.Connect(
            parsed,
            endpoints.Split(',', StringSplitOptions.RemoveEmptyEntries),
            flags.Credentials(
                parsed.GetRequiredValue(_user), parsed.GetRequiredValue(_password), "Destination Password: "),
            isPlain && tls == new VigilTlsOptions() ? null : tls);
    }

    private static string? FileOf(ParseResult parsed, Option<string> option) =>
        parsed.GetRequiredValue(option) is { Length: > 0 } path ? path : null;

    private static Option<string> Text(string name, string description, string? helpName = null) =>
        new(name) { Description = description, DefaultValueFactory = _ => "", HelpName = helpName };
}
