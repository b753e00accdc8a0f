using System.Buffers.Text;
using System.Text;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Harness;
using PermissionType = Vigil.Api.Permission.Types.Type;

namespace Vigil.Sim.Suites;

/// <summary>The users and roles that a server should have, and its answers about them.</summary>
/// <remarks>Source: etcd <c>server/auth/store.go</c>, including the order of the checks.</remarks>
internal sealed class ModeledUsers
{
    /// <summary>The name of the user and the role that may do everything.</summary>
    public const string Root = "root";

    private const string HashedText = "hashed";
    private const int PasswordBytesMax = 72;

    private static readonly EtcdError TooLong =
        new(Grpc.Core.StatusCode.Unknown, $"bcrypt: password length exceeds {PasswordBytesMax} bytes");

    /// <summary>What a request has in place of a password that its client has hashed.</summary>
    public static string Hashed { get; } = Convert.ToBase64String(
        Encoding.ASCII.GetBytes(BCrypt.Net.BCrypt.HashPassword(HashedText, $"$2a$04${new string('.', 22)}")));

    public bool IsEnabled { get; private set; }

    public ulong Revision { get; private set; } = 1;

    public SortedDictionary<string, User> Users { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, List<Permission>> Roles { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether a user has what a request needs.</summary>
    public bool Allows(User user, AuthNeeds needs)
    {
        List<Model.Permission> granted =
        [
            .. user.Roles.SelectMany(role => Roles.GetValueOrDefault(role) ?? []).Select(static one =>
                new Model.Permission(
                    RangeOf(one),
                    Reads: one.PermType is PermissionType.Read or PermissionType.Readwrite,
                    Writes: one.PermType is PermissionType.Write or PermissionType.Readwrite)),
        ];
        return user.Roles.Contains(Root) || (!needs.IsOfOperators
            && needs.Reads.All(range => Model.Permission.Allow(granted, range, toWrite: false))
            && needs.Writes.All(range => Model.Permission.Allow(granted, range, toWrite: true)));
    }

    /// <summary>Carries out a request that is permitted.</summary>
    /// <returns>The <see cref="EtcdError"/>, or the response without its header; null for an empty one.</returns>
    public object? Apply(IMessage request) => request switch
    {
        AuthStatusRequest => new AuthStatusResponse { Enabled = IsEnabled, AuthRevision = Revision },
        AuthEnableRequest => Enable(),
        AuthDisableRequest => IsEnabled ? Change(Disable) : null,
        AuthenticateRequest login => !IsEnabled ? EtcdErrors.AuthNotEnabled
            : Users.GetValueOrDefault(login.Name) is { Password: null } ? EtcdErrors.NoPasswordUser
            : login.Password is "" || Users.GetValueOrDefault(login.Name)?.Password != login.Password
                ? EtcdErrors.AuthFailed
            : null,
        AuthUserAddRequest add => Add(add),
        AuthUserListRequest => new AuthUserListResponse { Users = { Users.Keys } },
        AuthUserGetRequest get => With(get.Name, static user => new AuthUserGetResponse { Roles = { user.Roles } }),
        AuthUserDeleteRequest delete =>
            Protect(delete.Name) ?? With(delete.Name, _ => Change(() => Users.Remove(delete.Name))),
        AuthUserChangePasswordRequest change => RefusalOf(change.Password, change.HashedPassword) ?? With(
            change.Name,
            user => Change(() => (user.Password, user.Credentials) =
                (user.Password is null ? null : PasswordOf(change.Password, change.HashedPassword), new object()))),
        AuthUserGrantRoleRequest grant => With(grant.User, user =>
            grant.Role != Root && !Roles.ContainsKey(grant.Role) ? EtcdErrors.RoleNotFound
            : user.Roles.Contains(grant.Role) ? null
            : Change(() => user.Roles.Add(grant.Role))),
        AuthUserRevokeRoleRequest revoke => (revoke.Role == Root ? Protect(revoke.Name) : null) ?? With(
            revoke.Name, user => user.Roles.Remove(revoke.Role) ? Change() : EtcdErrors.RoleNotGranted),
        _ => ApplyToRoles(request),
    };

    private static Model.KeyRange RangeOf(Permission permission) =>
        new(ModelMapping.FromApi(permission.Key), ModelMapping.FromApi(permission.RangeEnd));

    private static EtcdError? RefusalOf(string password, string hashed) =>
        Encoding.UTF8.GetByteCount(password) > PasswordBytesMax ? TooLong
        : password is "" && !Base64.IsValid(hashed) ? EtcdErrors.NoPasswordUser
        : null;

    private static string PasswordOf(string password, string hashed) =>
        password is "" && hashed == Hashed ? HashedText : password;

    private object? ApplyToRoles(IMessage request) => request switch
    {
        AuthRoleAddRequest add => add.Name is "" ? EtcdErrors.RoleEmpty
            : Roles.TryAdd(add.Name, []) ? Change()
            : EtcdErrors.RoleAlreadyExist,
        AuthRoleListRequest => new AuthRoleListResponse { Roles = { Roles.Keys } },
        AuthRoleGetRequest get => WithRole(get.Role, permissions => new AuthRoleGetResponse
        {
            Perm =
            {
                get.Role == Root
                    ? [new() { PermType = PermissionType.Readwrite, RangeEnd = ByteString.CopyFrom(0) }]
                    : permissions.OrderBy(static one => RangeOf(one).Key),
            },
        }),
        AuthRoleDeleteRequest delete => Protect(delete.Role) ?? WithRole(delete.Role, _ => Change(() =>
        {
            Roles.Remove(delete.Role);
            Users.Values.ToList().ForEach(user => user.Roles.Remove(delete.Role));
        })),
        AuthRoleGrantPermissionRequest { Perm: null } => EtcdErrors.PermissionNotGiven,
        AuthRoleGrantPermissionRequest { Perm: var one } when one.Key.IsEmpty || RangeOf(one).IsEmpty =>
            EtcdErrors.InvalidAuthMgmt,
        AuthRoleGrantPermissionRequest grant => WithRole(grant.Name, permissions => Change(() =>
        {
            permissions.RemoveAll(one => RangeOf(one) == RangeOf(grant.Perm));
            permissions.Add(grant.Perm);
        })),
        AuthRoleRevokePermissionRequest revoke => WithRole(revoke.Role, permissions =>
            permissions.RemoveAll(one => one.Key == revoke.Key && one.RangeEnd == revoke.RangeEnd) > 0
                ? Change()
                : EtcdErrors.PermissionNotGranted),
        _ => throw new NotSupportedException($"The model has no {request.Descriptor.Name}."),
    };

    private EtcdError? Enable()
    {
        var refusal = !Users.TryGetValue(Root, out var root) ? EtcdErrors.RootUserNotExist
            : !root.Roles.Contains(Root) ? EtcdErrors.RootRoleNotExist
            : null;
        IsEnabled = refusal is null;
        return refusal;
    }

    private void Disable()
    {
        IsEnabled = false;
        Users.Values.ToList().ForEach(static user => user.Credentials = new object());
    }

    private object? Add(AuthUserAddRequest add)
    {
        var hasPassword = add.Options is not { NoPassword: true };
        var user = new User { Password = hasPassword ? PasswordOf(add.Password, add.HashedPassword) : null };
        return (hasPassword ? RefusalOf(add.Password, add.HashedPassword) : null)
            ?? (add.Name is "" ? EtcdErrors.UserEmpty
                : Users.TryAdd(add.Name, user) ? Change()
                : EtcdErrors.UserAlreadyExist);
    }

    private EtcdError? Protect(string name) => IsEnabled && name == Root ? EtcdErrors.InvalidAuthMgmt : null;

    private object? With(string name, Func<User, object?> apply) =>
        Users.TryGetValue(name, out var user) ? apply(user) : EtcdErrors.UserNotFound;

    private object? WithRole(string name, Func<List<Permission>, object?> apply) =>
        Roles.TryGetValue(name, out var permissions) ? apply(permissions) : EtcdErrors.RoleNotFound;

    private object? Change(Action? change = null)
    {
        change?.Invoke();
        Revision++;
        return null;
    }

    /// <summary>A user.</summary>
    internal sealed class User
    {
        /// <summary>Empty if nobody can log in; null if it was added without a password.</summary>
        public string? Password { get; set; }

        /// <summary>Replaced whenever its tokens end.</summary>
        public object Credentials { get; set; } = new();

        public SortedSet<string> Roles { get; } = new(StringComparer.Ordinal);
    }
}
