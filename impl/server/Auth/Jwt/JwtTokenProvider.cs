using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Vigil.Api;
using Vigil.Replica;

namespace Vigil.Server.Auth.Jwt;

/// <summary>Issues signed tokens (JWT), which are not stored and which every member can verify.</summary>
internal sealed class JwtTokenProvider(
    AuthStore store, ICluster cluster, JwtKeys keys, TimeProvider time) : ITokenProvider
{
    private const string User = "username";
    private const string Revision = "revision";

    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };

    private readonly TokenValidationParameters _rules = new()
    {
        IssuerSigningKey = keys.Verifying,
        ValidAlgorithms = [keys.Algorithm],
        ValidateAudience = false,
        ValidateIssuer = false,

        // As in etcd, whose library is golang-jwt 5: a token may lack both limits, there is no leeway for clocks that
        // differ, and iat limits nothing. A comparison with a missing limit is false.
        LifetimeValidator = (begins, ends, _, _) =>
            time.GetUtcNow() is var now && !(now < begins || now >= ends),
    };

    /// <inheritdoc/>
    public ValueTask<string> AssignAsync(AuthInfo who, CancellationToken cancellationToken)
    {
        if (keys.Signing is null)
        {
            throw EtcdErrors.VerifyOnly.ToException();
        }

        return ValueTask.FromResult(_handler.CreateToken(new SecurityTokenDescriptor
        {
            Claims = new Dictionary<string, object> { [User] = who.User, [Revision] = who.Revision },
            Expires = (time.GetUtcNow() + keys.Ttl).UtcDateTime,
            SigningCredentials = keys.Signing,
        }));
    }

    /// <inheritdoc/>
    public async ValueTask<AuthInfo?> FindAsync(string token, CancellationToken cancellationToken)
    {
        var result = await _handler.ValidateTokenAsync(token, _rules);
        if (!result.IsValid
            || result.SecurityToken is not JsonWebToken read
            || !read.TryGetPayloadValue<string>(User, out var user)
            || !read.TryGetPayloadValue<long>(Revision, out var revision))
        {
            return null;
        }

        if (revision > store.State.Revision)
        {
            // Another member has issued the token, and this one is slightly behind.
            await cluster.ConfirmReadAsync(cancellationToken);
        }

        return new AuthInfo(user, revision);
    }
}
