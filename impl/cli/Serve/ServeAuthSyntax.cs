using System.CommandLine;
using Vigil.Server;

namespace Vigil.Cli.Serve;

/// <summary>The flags of <c>serve</c> for authentication, the same as etcd's.</summary>
internal sealed class ServeAuthSyntax
{
    private const int MinCost = 4;
    private const int MaxCost = 31;

    private readonly Option<string> _token = ServeFlag.Text(
        TokenFlag.Name,
        "The token type: simple for tokens that the members keep in memory, or jwt with options for signed tokens,"
        + " such as jwt,sign-method=RS256,priv-key=<file>,pub-key=<file>,ttl=5m",
        "simple",
        helpName: "type");
    private readonly Option<long> _ttl = ServeFlag.Number(
        "--auth-token-ttl", "Seconds after which an unused token expires",
        (long)new AuthOptions().TokenTtl.TotalSeconds,
        helpName: "seconds");
    private readonly Option<int> _cost = ServeFlag.Number(
        "--bcrypt-cost", "The cost of hashing a password, from 4 to 31; each increment doubles the time",
        new AuthOptions().BcryptCost);

    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { _token, _ttl, _cost })
        {
            command.Options.Add(option);
        }
    }

    /// <exception cref="CliException">A flag is invalid or requests something unsupported.</exception>
    public AuthOptions Read(ParseResult parsed)
    {
        var cost = parsed.GetValue(_cost);
        return new AuthOptions
        {
            Jwt = TokenFlag.Read(parsed.GetRequiredValue(_token)),
            TokenTtl = TimeSpan.FromSeconds(ServeFlag.AtLeastOne(_ttl.Name, parsed.GetValue(_ttl))),
            BcryptCost = cost is >= MinCost and <= MaxCost
                ? cost
                : throw CliException.BadFlag(
                    $"""invalid argument "{cost}" for "{_cost.Name}" flag: it must be from {MinCost} to {MaxCost}"""),
        };
    }
}
