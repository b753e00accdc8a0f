using System.CommandLine;
using Grpc.Core;
using Vigil.Api;
using Vigil.Cli.Commands;
using Vigil.Client;

namespace Vigil.Cli.Users;

/// <summary>The <c>auth</c> commands.</summary>
internal static class AuthCommand
{
    private const string Root = "root";

    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var commands = new NamesCommand("auth", terminal, flags);
        return GroupCommand.Create(
            "auth",
            Examples.Append("Enables or disables authentication", "vigil auth enable", "vigil --user root auth status"),
            commands.Create(
                "enable",
                "Enables authentication. Each request then needs an authorized user. Add the user root first",
                names: "",
                "auth enable command does not accept any arguments",
                async (client, _, _, cancellationToken) =>
                {
                    await EnableAsync(client, cancellationToken);
                    terminal.WriteLine("Authentication Enabled");
                }),
            commands.Create(
                "disable",
                "Disables authentication. Every client then has full access",
                names: "",
                "auth disable command does not accept any arguments",
                async (client, _, _, cancellationToken) =>
                {
                    await client.DisableAuthAsync(cancellationToken);
                    terminal.WriteLine("Authentication Disabled");
                }),
            commands.Create(
                "status",
                "Shows whether authentication is enabled",
                names: "",
                "auth status command does not accept any arguments",
                async (client, _, printer, cancellationToken) =>
                    printer.AuthStatus(await client.GetAuthStatusAsync(cancellationToken))));
    }

    /// <summary>Enables authentication. As in etcdctl, the user root gets the role root if it is missing.</summary>
    private static async Task EnableAsync(VigilClient client, CancellationToken cancellationToken)
    {
        try
        {
            await client.EnableAuthAsync(cancellationToken);
        }
        catch (RpcException e) when (EtcdErrors.RootRoleNotExist.Is(e))
        {
            if (!(await client.ListRolesAsync(cancellationToken)).Roles.Contains(Root))
            {
                await client.AddRoleAsync(Root, cancellationToken);
            }

            await client.GrantRoleAsync(Root, Root, cancellationToken);
            await client.EnableAuthAsync(cancellationToken);
        }
    }
}
