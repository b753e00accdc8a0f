using System.CommandLine;
using Vigil.Cli.Commands;

namespace Vigil.Cli.Users;

/// <summary>The <c>role</c> commands.</summary>
internal static class RoleCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var commands = new NamesCommand("role", terminal, flags);
        return GroupCommand.Create(
            "role",
            Examples.Append(
                "Manages roles",
                "vigil role add reader",
                "vigil role grant-permission reader read app/ --prefix"),
            commands.Create(
                "add",
                "Adds a new role",
                "role",
                "role add command requires role name as its argument",
                async (client, names, printer, cancellationToken) => printer.Changed(
                    $"Role {names[0]} created", (await client.AddRoleAsync(names[0], cancellationToken)).Header)),
            commands.Create(
                "delete",
                "Deletes a role, and revokes it from all users",
                "role",
                "role delete command requires role name as its argument",
                async (client, names, printer, cancellationToken) => printer.Changed(
                    $"Role {names[0]} deleted", (await client.DeleteRoleAsync(names[0], cancellationToken)).Header)),
            commands.Create(
                "get",
                "Shows the permissions of a role",
                "role",
                "role get command requires role name as its argument",
                async (client, names, printer, cancellationToken) =>
                    printer.RoleGet(names[0], await client.GetRoleAsync(names[0], cancellationToken))),
            commands.Create(
                "list",
                "Lists all roles",
                names: "",
                "role list command requires no arguments",
                async (client, _, printer, cancellationToken) =>
                    printer.RoleList(await client.ListRolesAsync(cancellationToken))),
            RolePermissionCommands.Grant(terminal, flags),
            RolePermissionCommands.Revoke(terminal, flags));
    }
}
