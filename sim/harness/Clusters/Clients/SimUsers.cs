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
    private const int MaxAttempts = 5;

    private static readonly EtcdError[] AlreadyDone =
        [EtcdErrors.UserAlreadyExist, EtcdErrors.RoleAlreadyExist, EtcdErrors.UserEmpty];

    /// <summary>Returns the user who runs a script. Only root may compact, or act as an operator.</summary>
    public static string UserOf(ClientScript script) =>
        script.Steps.Any(static step => step is CompactStep or AlarmStep or StatusStep) ? Root : Writer;

    /// <summary>Returns the user as whom operators log in; null without authentication.</summary>
    public static string? OperatorOf(SimCluster servers) => servers.Plan.World.HasUsers ? Root : null;

    /// <summary>Adds both users, and enables authentication.</summary>
    public static async Task EnableAsync(CallInvoker server)
    {
        var auth = new Auth.AuthClient(server);
        foreach (var name in (string[])[Root, Writer])
        {
            await ChangeAsync(() => auth.UserAddAsync(new() { Name = name, Password = Password }));
            await ChangeAsync(() => auth.RoleAddAsync(new() { Name = name }));
            await ChangeAsync(() => auth.UserGrantRoleAsync(new() { User = name, Role = name }));
        }

        var all = ByteString.CopyFrom(0);
        var permission = new Permission { PermType = Permission.Types.Type.Readwrite, Key = all, RangeEnd = all };
        await ChangeAsync(() => auth.RoleGrantPermissionAsync(new() { Name = Writer, Perm = permission }));
        await ChangeAsync(() => auth.AuthEnableAsync(new()));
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

    /// <summary>Repeats a change that an election has interrupted. A repetition can find the change done.</summary>
    private static async Task ChangeAsync<T>(Func<AsyncUnaryCall<T>> send)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                using var call = send();
                await call.ResponseAsync;
                return;
            }
            catch (RpcException e) when (attempt > 1 && Array.Exists(AlreadyDone, error => error.Is(e)))
            {
                return;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && attempt < MaxAttempts)
            {
                // The server has waited for its timeout, so no pause is needed.
            }
        }
    }
}
