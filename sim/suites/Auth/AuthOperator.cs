using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Model;
using PermissionType = Vigil.Api.Permission.Types.Type;

namespace Vigil.Sim.Suites;

/// <summary>The user root, which changes the permissions of the other users while they are working.</summary>
/// <remarks>
/// A change whose response was lost is repeated. The lost request may still take effect at any time, so its subject
/// is never changed again.
/// </remarks>
internal sealed class AuthOperator(
    AuthCaller root, RightsTimeline truth, Func<string> member, Func<string, int, int> below, Action<string> fail)
{
    public const string Password = "root's";

    private const string Root = "root";

    /// <summary>Long enough for the user to notice that its token has ended, and to try to log in.</summary>
    private static readonly TimeSpan WithoutPassword = TimeSpan.FromSeconds(2);

    private readonly AuthRequests _ranges = new(below);

    /// <summary>The subjects of changes whose response was lost.</summary>
    private readonly HashSet<string> _uncertainChanges = new(StringComparer.Ordinal);

    /// <summary>The deleted roles, which may be added again.</summary>
    private readonly List<string> _deleted = [];

    /// <summary>
    /// The password of a user, by the number of its credentials; empty if that is negative, and then nobody may log in
    /// as this user.
    /// </summary>
    public static string PasswordOf(string user, int credentials) => credentials < 0 ? "" : $"{user}'s {credentials}";

    /// <summary>Adds root, the users and the roles, and enables authentication.</summary>
    public async Task BeginAsync(IReadOnlyList<string> users, IReadOnlyList<string> roles)
    {
        await AddAsync(Root, Password);
        var grant = new AuthUserGrantRoleRequest { User = Root, Role = Root };
        await DoAsync((auth, to) => auth.UserGrantRoleAsync(grant, to).ResponseAsync, done: null);
        foreach (var role in roles)
        {
            await DoAsync(
                (auth, to) => auth.RoleAddAsync(new AuthRoleAddRequest { Name = role }, to).ResponseAsync,
                EtcdErrors.RoleAlreadyExist);
        }

        foreach (var user in users)
        {
            await AddAsync(user, PasswordOf(user, 0));
        }

        await ToggleAsync(isEnabled: true);
    }

    /// <summary>Lets a user without roles read the keys of all requests, so that it has something to lose.</summary>
    public async Task LetReadAsync(string user, string role)
    {
        await ChangeUserRoleAsync(user, role);
        await ChangePermissionAsync(role, ByteString.CopyFromUtf8("a"), ByteString.CopyFrom(0), PermissionType.Read);
    }

    /// <summary>Makes a change.</summary>
    /// <param name="isCalm">Whether no responses are lost.</param>
    public Task ChangeAsync(bool isCalm)
    {
        var now = truth.Newest;
        var user = Pick("user", now.Credentials.Keys);
        var role = now.Roles.Count == 0 ? "" : Pick("role", now.Roles.Keys);
        return below("change", 13) switch
        {
            0 when isCalm => ToggleAsync(!now.IsEnabled),
            1 => ChangePasswordAsync(user, isCalm),
            12 when isCalm => RecreateUserAsync(user),
            2 when now.Roles.Count > 1 => DeleteAsync(role),
            2 or 6 when _deleted.Count > 0 => RecreateRoleAsync(Pick("deleted", _deleted)),
            _ when role.Length == 0 => Task.CompletedTask,
            3 or 4 or 5 => ChangeUserRoleAsync(user, role),
            _ => ChangePermissionAsync(role),
        };
    }

    /// <summary>Grants a role to a user or revokes it.</summary>
    private Task ChangeUserRoleAsync(string user, string role)
    {
        var roles = truth.Newest.RolesOf[user];
        var has = roles.Contains(role);
        var next = truth.Newest with
        {
            RolesOf = truth.Newest.RolesOf.SetItem(user, has ? roles.Remove(role) : roles.Add(role)),
        };
        return ChangeAsync(
            $"{user}/{role}",
            next,
            (auth, to) => has
                ? auth.UserRevokeRoleAsync(new AuthUserRevokeRoleRequest { Name = user, Role = role }, to).ResponseAsync
                : auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = user, Role = role }, to).ResponseAsync,
            EtcdErrors.RoleNotGranted);
    }

    /// <summary>Grants a permission on a range to a role, replaces it, or revokes it.</summary>
    private Task ChangePermissionAsync(string role)
    {
        var (key, end) = below("leased", 5) == 4
            ? (ByteString.CopyFromUtf8(AuthRequests.Leased), ByteString.Empty)
            : _ranges.Range();
        return ChangePermissionAsync(role, key, end, granted: null);
    }

    /// <summary>Changes the permission on a range. Without <paramref name="granted"/>, its type is drawn.</summary>
    private Task ChangePermissionAsync(string role, ByteString key, ByteString end, PermissionType? granted)
    {
        var range = new KeyRange(Blob.Wrap(key.ToByteArray()), Blob.Wrap(end.ToByteArray()));
        var allowed = truth.Newest.Roles[role];
        var others = allowed.RemoveAll(known => known.Range == range);
        var takes = others.Count < allowed.Count && below("takes", 2) == 1;
        var type = granted ?? (PermissionType)below("type", 3);
        var permission = new Model.Permission(
            range, Reads: type != PermissionType.Write, Writes: type != PermissionType.Read);
        var next = truth.Newest with
        {
            Roles = truth.Newest.Roles.SetItem(role, takes ? others : others.Add(permission)),
        };
        return ChangeAsync(
            $"{role}/{range}",
            next,
            (auth, to) => takes
                ? auth.RoleRevokePermissionAsync(
                    new AuthRoleRevokePermissionRequest { Role = role, Key = key, RangeEnd = end }, to).ResponseAsync
                : auth.RoleGrantPermissionAsync(
                    new AuthRoleGrantPermissionRequest
                    {
                        Name = role,
                        Perm = new Api.Permission { Key = key, RangeEnd = end, PermType = type },
                    },
                    to).ResponseAsync,
            EtcdErrors.PermissionNotGranted);
    }

    /// <remarks>
    /// Without faults, the password is removed first. A lost request that removes it could take effect at any time, and
    /// the user could never log in again.
    /// </remarks>
    private async Task ChangePasswordAsync(string user, bool isCalm)
    {
        var number = Math.Abs(truth.Newest.Credentials[user]) + 1;
        if (isCalm)
        {
            await SetPasswordAsync(user, -number);
            await Task.Delay(WithoutPassword, root.Process.Clock);
            number++;
        }

        await SetPasswordAsync(user, number);
    }

    /// <summary>Deletes a user, and adds one of the same name, who has neither its roles nor its tokens.</summary>
    private async Task RecreateUserAsync(string user)
    {
        var now = truth.Newest;
        var number = Math.Abs(now.Credentials[user]) + 1;
        var deleted = now with
        {
            Credentials = now.Credentials.SetItem(user, -number),
            RolesOf = now.RolesOf.SetItem(user, now.NoRoles),
        };
        await ChangeAsync(user, deleted, (auth, to) => auth.UserDeleteAsync(new() { Name = user }, to).ResponseAsync);
        truth.Begin(deleted with { Credentials = now.Credentials.SetItem(user, number + 1) });
        await AddAsync(user, PasswordOf(user, number + 1));
        truth.End();
    }

    private Task SetPasswordAsync(string user, int number)
    {
        var next = truth.Newest with { Credentials = truth.Newest.Credentials.SetItem(user, number) };
        var request = new AuthUserChangePasswordRequest { Name = user, Password = PasswordOf(user, number) };
        return ChangeAsync(user, next, (auth, to) => auth.UserChangePasswordAsync(request, to).ResponseAsync);
    }

    private Task DeleteAsync(string role)
    {
        var users = truth.Newest.RolesOf.Select(user => KeyValuePair.Create(user.Key, user.Value.Remove(role)));
        var next = truth.Newest with
        {
            Roles = truth.Newest.Roles.Remove(role),
            RolesOf = truth.Newest.RolesOf.SetItems(users),
        };
        _deleted.Add(role);
        var request = new AuthRoleDeleteRequest { Role = role };
        return ChangeAsync(
            role, next, (auth, to) => auth.RoleDeleteAsync(request, to).ResponseAsync, EtcdErrors.RoleNotFound);
    }

    /// <summary>Adds a role with the name of a deleted one. It has no users and no permissions.</summary>
    /// <remarks>Not done if a lost change of the old role could still take effect on the new one.</remarks>
    private Task RecreateRoleAsync(string role)
    {
        _deleted.Remove(role);
        if (_uncertainChanges.Any(about => about.Split('/').Contains(role)))
        {
            return Task.CompletedTask;
        }

        var next = truth.Newest with { Roles = truth.Newest.Roles.SetItem(role, truth.Newest.NoPermissions) };
        var request = new AuthRoleAddRequest { Name = role };
        return ChangeAsync(
            role, next, (auth, to) => auth.RoleAddAsync(request, to).ResponseAsync, EtcdErrors.RoleAlreadyExist);
    }

    /// <remarks>Disabling authentication invalidates all tokens, so users have to log in again.</remarks>
    private Task ToggleAsync(bool isEnabled)
    {
        var next = truth.Newest with { IsEnabled = isEnabled, Epoch = truth.Newest.Epoch + 1 };
        return ChangeAsync(
            "enabled",
            next,
            (auth, to) => isEnabled
                ? auth.AuthEnableAsync(new AuthEnableRequest(), to).ResponseAsync
                : auth.AuthDisableAsync(new AuthDisableRequest(), to).ResponseAsync);
    }

    /// <param name="about">The subject of the change. Nothing happens if an earlier change of it was lost.</param>
    /// <param name="next">The permissions once the change is in force.</param>
    /// <param name="send">Sends the request.</param>
    /// <param name="done">The error returned when the change is already in force.</param>
    private async Task ChangeAsync(
        string about, AuthRights next, Func<Api.Auth.AuthClient, CallOptions, Task> send, EtcdError? done = null)
    {
        if (_uncertainChanges.Contains(about))
        {
            return;
        }

        truth.Begin(next);
        if (await DoAsync(send, done))
        {
            _uncertainChanges.Add(about);
        }

        truth.End();
    }

    private Task<bool> AddAsync(string user, string password)
    {
        var request = new AuthUserAddRequest { Name = user, Password = password };
        return DoAsync((auth, to) => auth.UserAddAsync(request, to).ResponseAsync, EtcdErrors.UserAlreadyExist);
    }

    /// <summary>Repeats a request until it has certainly taken effect.</summary>
    /// <returns>Whether a response was lost.</returns>
    private async Task<bool> DoAsync(Func<Api.Auth.AuthClient, CallOptions, Task> send, EtcdError? done)
    {
        var isDoubtful = false;
        while (true)
        {
            var refusal = await root.CallAsync(member(), (server, to) => send(new Api.Auth.AuthClient(server), to));
            if (refusal is null || (isDoubtful && done is not null && AuthCaller.Says(refusal, done)))
            {
                return isDoubtful;
            }

            if (AuthCaller.IsAboutToken(refusal))
            {
                await root.LoginAsync(member(), Password);
            }
            else if (AuthCaller.HasUnknownOutcome(refusal))
            {
                isDoubtful = true;
                await Task.Delay(TimeSpan.FromSeconds(1), root.Process.Clock);
            }
            else
            {
                fail($"the operator has all permissions, but was rejected: {refusal.Status}");
                return isDoubtful;
            }
        }
    }

    private string Pick(string site, IEnumerable<string> names)
    {
        var all = names.ToList();
        return all[below(site, all.Count)];
    }
}
