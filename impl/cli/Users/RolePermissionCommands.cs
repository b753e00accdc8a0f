using System.CommandLine;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Cli.Commands;
using Vigil.Cli.Output;
using Vigil.Client;

namespace Vigil.Cli.Users;

/// <summary>The <c>role grant-permission</c> and <c>role revoke-permission</c> commands.</summary>
internal static class RolePermissionCommands
{
    private static readonly ByteString Zero = ByteString.CopyFrom(0);

    private delegate Task Send(
        VigilClient client,
        IReadOnlyList<string> arguments,
        KeySelector range,
        IPrinter printer,
        CancellationToken cancellationToken);

    public static Command Grant(Terminal terminal, ClientFlags flags) => Create(
        new Command("grant-permission", Examples.Append(
            "Grants a role permission for a key or range: read, write or readwrite",
            "vigil role grant-permission reader read app/ --prefix",
            "vigil role grant-permission writer readwrite a b")),
        new Positionals(
            "<role> <type> <key> [<range_end>]",
            "The role, its permission, and the key; with range_end, all keys from key up to, but not including,"
            + " range_end",
            maxCount: 4),
        keyAt: 2,
        "role grant command requires role name, permission type, and key [endkey] as its argument",
        terminal,
        flags,
        async (client, arguments, range, printer, cancellationToken) =>
        {
            var type = arguments[1].ToUpperInvariant() switch
            {
                "READ" => Permission.Types.Type.Read,
                "WRITE" => Permission.Types.Type.Write,
                "READWRITE" => Permission.Types.Type.Readwrite,
                _ => throw CliException.BadArguments($"invalid permission type: {arguments[1]}"),
            };
            var answer = await client.GrantPermissionAsync(arguments[0], type, range, cancellationToken);
            printer.Changed($"Role {arguments[0]} updated", answer.Header);
        });

    public static Command Revoke(Terminal terminal, ClientFlags flags) => Create(
        new Command("revoke-permission", Examples.Append(
            "Revokes a permission from a role. Give exactly the key or range that was granted",
            "vigil role revoke-permission reader app/ --prefix")),
        new Positionals(
            "<role> <key> [<range_end>]",
            "The role, and the key; with range_end, all keys from key up to, but not including, range_end",
            maxCount: 3),
        keyAt: 1,
        "role revoke-permission command requires role name and key [endkey] as its argument",
        terminal,
        flags,
        async (client, arguments, range, printer, cancellationToken) =>
        {
            var answer = await client.RevokePermissionAsync(arguments[0], range, cancellationToken);
            var end = range.RangeEnd.Equals(Zero) ? "<open ended>" : $"{ByteText.Of(range.RangeEnd.Span)})";
            var what = range.RangeEnd.IsEmpty ? $"key {arguments[1]}" : $"range [{arguments[1]}, {end}";
            printer.Changed($"Permission of {what} is revoked from role {arguments[0]}", answer.Header);
        });

    private static Command Create(
        Command command,
        Positionals positionals,
        int keyAt,
        string complaint,
        Terminal terminal,
        ClientFlags flags,
        Send send)
    {
        var prefix = Flag.Create("--prefix", "All keys with this prefix");
        var fromKey = Flag.Create("--from-key", "All keys greater than or equal to this one, by byte value");
        positionals.AddTo(command);
        command.Options.Add(prefix);
        command.Options.Add(fromKey);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var arguments = positionals.ReadKeys(parsed);
            if (arguments.Count <= keyAt)
            {
                throw CliException.BadArguments(complaint);
            }

            foreach (var name in arguments.Take(keyAt))
            {
                ByteText.Demand("the role", name);
            }

            var range = Range([.. arguments.Skip(keyAt)], parsed.GetValue(prefix), parsed.GetValue(fromKey));
            using var client = flags.Connect(parsed);
            await send(client, arguments, range, printer, cancellationToken);
            return ExitCodes.Success;
        });
        return command;
    }

    /// <remarks>A permission can't have an empty key: the lowest possible key takes its place.</remarks>
    private static KeySelector Range(string[] keys, bool isPrefix, bool isFromKey)
    {
        if (isPrefix && isFromKey)
        {
            throw CliException.BadArguments("--from-key and --prefix flags are mutually exclusive");
        }

        if (keys.Length > 1 && (isPrefix || isFromKey))
        {
            throw CliException.BadArguments(
                $"unexpected endkey argument with {(isPrefix ? "--prefix" : "--from-key")} flag");
        }

        return keys is [""] && !isPrefix && !isFromKey
            ? new KeySelector(Zero, ByteString.Empty)
            : KeyArguments.Read(keys, isPrefix, isFromKey);
    }
}
