using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>The users of an execution with authentication: root, and a user who can read and write all keys.</summary>
internal static class SimUsers
{
    /// <summary>The password of both users.</summary>
    public const string Password = "password";

    /// <summary>The user and the role that may do everything.</summary>
    public const string Root = "root";

    private const string Writer = "writer";

    /// <summary>Returns the user who runs a script. Only root may compact, or act as an operator.</summary>
    public static string UserOf(ClientScript script) =>
        script.Steps.Any(static step => step is CompactStep or AlarmStep or StatusStep) ? Root : Writer;

    /// <summary>Returns the user as whom operators log in; null without authentication.</summary>
    public static string? OperatorOf(SimCluster servers) => servers.Plan.World.HasUsers ? Root : null;

    /// <summary>Adds both users through a server that has a leader, and enables authentication.</summary>
    public static async Task EnableAsync(CallInvoker server)
    {
        var auth = new Auth.AuthClient(server);
        foreach (var name in (string[])[Root, Writer])
        {
            await auth.UserAddAsync(new AuthUserAddRequest { Name = name, Password = Password });
            await auth.RoleAddAsync(new AuthRoleAddRequest { Name = name });
            await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = name, Role = name });
        }

        var all = ByteString.CopyFrom(0);
        var permission = new Permission { PermType = Permission.Types.Type.Readwrite, Key = all, RangeEnd = all };
        await auth.RoleGrantPermissionAsync(new AuthRoleGrantPermissionRequest { Name = Writer, Perm = permission });
        await auth.AuthEnableAsync(new AuthEnableRequest());
    }

    /// <summary>Returns the options for a call that bypasses the client library.</summary>
    /// <param name="server">The server to log in at.</param>
    /// <param name="user">The user; null without authentication.</param>
    /// <param name="stop">Cancels the login and the call.</param>
    /// <exception cref="RpcException">The login failed.</exception>
    public static async ValueTask<CallOptions> LogInAsync(CallInvoker server, string? user, CancellationToken stop)
    {
        var options = new CallOptions(cancellationToken: stop);
        if (user is null)
        {
            return options;
        }

        using var login = new Auth.AuthClient(server)
            .AuthenticateAsync(new AuthenticateRequest { Name = user, Password = Password }, options);
        return options.WithHeaders([new("token", (await login.ResponseAsync).Token)]);
    }
}
