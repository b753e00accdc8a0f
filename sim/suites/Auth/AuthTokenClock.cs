namespace Vigil.Sim.Suites;

/// <summary>Predicts when tokens expire. Each member measures the time since the token was last used on it.</summary>
/// <param name="time">The virtual clock.</param>
/// <param name="isCalm">
/// Whether there are no faults. Otherwise a member may restart and forget all tokens, or learn of a login late.
/// </param>
/// <param name="hasJwt">Whether tokens are JWTs: use does not renew them, and any change of users may end them.</param>
internal sealed class AuthTokenClock(TimeProvider time, bool isCalm, bool hasJwt)
{
    /// <summary>The TTL of an unused token.</summary>
    public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(60);

    /// <summary>Longer than it takes to inform a member and receive its response.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    private readonly SortedDictionary<string, long> _begun = new(StringComparer.Ordinal);
    private readonly SortedDictionary<(string User, string Member), long> _used = [];

    /// <summary>Waits until every token used so far has expired on all members.</summary>
    public Task WaitForExpiryAsync() => Task.Delay(Ttl + (2 * Margin), time);

    /// <summary>Records that a user logged in.</summary>
    public void Began(string user) => _begun[user] = time.GetTimestamp();

    /// <summary>Records that a member accepted a user's token.</summary>
    public void Used(string user, string member) => _used[(user, member)] = time.GetTimestamp();

    /// <summary>Whether a user's token may have expired on a member, or may have been forgotten.</summary>
    public bool MayHaveEnded(string user, string member) => !isCalm || hasJwt || Idle(user, member) >= Ttl - Margin;

    /// <summary>Whether a user's token must have expired on a member.</summary>
    public bool MustHaveEnded(string user, string member) => isCalm && Idle(user, member) >= Ttl + Margin;

    private TimeSpan Idle(string user, string member) => time.GetElapsedTime(Math.Max(
        _begun.GetValueOrDefault(user), hasJwt ? 0 : _used.GetValueOrDefault((user, member))));
}
