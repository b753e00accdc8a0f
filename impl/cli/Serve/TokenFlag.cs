using Vigil.Server;

namespace Vigil.Cli.Serve;

/// <summary>
/// Parses <c>--auth-token</c>: <c>simple</c>, or <c>jwt</c> with options after commas, such as
/// <c>jwt,pub-key=app.pub,priv-key=app.key,sign-method=RS256,ttl=10m</c>.
/// </summary>
internal static class TokenFlag
{
    public const string Name = "--auth-token";

    private const string Method = "sign-method";
    private const string PublicKey = "pub-key";
    private const string PrivateKey = "priv-key";
    private const string Ttl = "ttl";

    private static readonly string[] Known = [Method, PublicKey, PrivateKey, Ttl];

    /// <returns>Null for simple tokens.</returns>
    /// <exception cref="CliException">The value is invalid or incomplete.</exception>
    public static JwtOptions? Read(string text)
    {
        var parts = text.Split(',');
        if (parts[0] != "jwt")
        {
            return parts is ["simple" or ""]
                ? null
                : throw Refuse(text, "specify simple, or jwt with options: jwt,sign-method=RS256,priv-key=<file>");
        }

        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var part in parts[1..])
        {
            var pair = part.Split('=', 2);
            if (pair.Length != 2 || !Known.Contains(pair[0]))
            {
                throw Refuse(part, $"each jwt option must be name=value; the names are {string.Join(", ", Known)}");
            }

            if (!options.TryAdd(pair[0], pair[1]))
            {
                throw Refuse(part, $"{pair[0]} is specified twice");
            }
        }

        var lifetime = options.GetValueOrDefault(Ttl, "");
        var read = new JwtOptions
        {
            SignMethod = Named(options, Method) ?? throw Refuse(text, $"add {Method}=RS256, or another signing method"),
            PublicKeyFile = Named(options, PublicKey),
            PrivateKeyFile = Named(options, PrivateKey),
        };
        return lifetime.Length == 0 ? read : read with { Ttl = ServeFlag.Duration(Name, lifetime) };
    }

    private static string? Named(Dictionary<string, string> options, string name) =>
        options.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    private static CliException Refuse(string text, string why) =>
        CliException.BadFlag($"""invalid argument "{text}" for "{Name}" flag: {why}""");
}
