using System.Globalization;
using Vigil.Api.Peers;
using Vigil.Seams;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>Issues etcd's simple tokens: a login goes through the log, so that all members know the token.</summary>
internal sealed class SimpleTokenProvider(AuthStore store, ICluster cluster, IEntropy entropy) : ITokenProvider
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private const int Length = 16;

    /// <inheritdoc/>
    public async ValueTask<string> AssignAsync(AuthInfo who, CancellationToken cancellationToken)
    {
        var text = string.Create(Length, entropy, static (letters, entropy) =>
        {
            foreach (ref var letter in letters)
            {
                letter = Letters[entropy.Next("auth.token", Letters.Length)];
            }
        });
        var login = new AuthChange { User = who.User, Revision = who.Revision, Login = text };
        return await cluster.ChangeAuthAsync(login, cancellationToken)
            ?? throw Invariant.Unreachable("A login succeeded without a token.");
    }

    /// <inheritdoc/>
    public async ValueTask<AuthInfo?> FindAsync(string token, CancellationToken cancellationToken)
    {
        var who = store.Tokens.Find(token);
        if (who is null && IsPending(token))
        {
            // Another member has handled the login, and this one is slightly behind.
            await cluster.ConfirmReadAsync(cancellationToken);
            who = store.Tokens.Find(token);
        }

        return store.Check(who).Known() is null ? who : null;
    }

    /// <summary>
    /// Whether a token's login is not applied here yet: a token ends with the index of its log entry.
    /// </summary>
    private bool IsPending(string token) =>
        long.TryParse(
            token.AsSpan(token.LastIndexOf('.') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        && index > cluster.Status.Applied;
}
