using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>
/// The users, roles and permissions of this member, and the simple tokens that it accepts. The same log produces the
/// same users on every member.
/// </summary>
/// <remarks>Changed only in the order of the log; may be read from any thread.</remarks>
internal sealed class AuthStore(TimeProvider time, TimeSpan tokenTtl, long maxTokenBytes = long.MaxValue)
{
    /// <summary>Called after each change, before the next entry is applied. Guarded by itself.</summary>
    private readonly HashSet<Action> _subscribers = [];
    private volatile AuthState _state = AuthState.Initial;
    private volatile bool _isBehind;

    /// <summary>The current state. Read it only once for each decision.</summary>
    public AuthState State => _state;

    /// <summary>
    /// Whether the recovered log changes users and it is not confirmed yet that all of it was applied. Until then the
    /// state here may be outdated; authentication may even seem to be disabled.
    /// </summary>
    public bool IsBehind => _isBehind;

    /// <summary>The tokens of logged-in users.</summary>
    public SimpleTokens Tokens { get; } = new(time, tokenTtl, maxTokenBytes);

    /// <summary>Checks permissions against the current state.</summary>
    /// <param name="who">The user; null if unauthenticated.</param>
    /// <param name="store">See <see cref="AuthCheck"/>.</param>
    public AuthCheck Check(AuthInfo? who, WatchableStore? store = null) => new(_state, who, store);

    /// <summary>Calls an action after each change of the state, before any later entry is applied.</summary>
    public void Subscribe(Action changed)
    {
        lock (_subscribers)
        {
            _subscribers.Add(changed);
        }
    }

    /// <summary>Removes an action. A change that is being applied can still call it.</summary>
    public void Unsubscribe(Action changed)
    {
        lock (_subscribers)
        {
            _subscribers.Remove(changed);
        }
    }

    /// <summary>Applies a change, or a login.</summary>
    /// <param name="change">The change, which contains the user that requests it.</param>
    /// <param name="index">The index of the change's log entry, which makes a token unique.</param>
    /// <param name="isOld">
    /// Whether the entry was in the log when this process started: its token may have expired since, so it is not
    /// accepted.
    /// </param>
    /// <returns>The reason for a refusal, or the token of a login.</returns>
    public ApplyResult Apply(AuthChange change, long index, bool isOld)
    {
        var state = _state;
        var who = change.User.Length == 0 ? null : new AuthInfo(change.User, change.Revision);
        if (change.ChangeCase == AuthChange.ChangeOneofCase.Login)
        {
            return Login(state, who, $"{change.Login}.{index}", isOld);
        }

        var refusal = Check(who).Admin() ?? AuthChanges.Apply(ref state, change);
        Set(state);
        return new ApplyResult(default, Refusal: refusal);
    }

    /// <summary>Notes that the recovered log changes users.</summary>
    public void Begin() => _isBehind = true;

    /// <summary>Notes that everything committed before this process started is applied.</summary>
    public void CatchUp() => _isBehind = false;

    /// <summary>The state for a snapshot; null if it never changed. Tokens are not included.</summary>
    public AuthSnapshot? Keep() =>
        ReferenceEquals(_state, AuthState.Initial) ? null : AuthSnapshots.Write(_state);

    /// <summary>Replaces the state with that of a snapshot.</summary>
    public void Replace(AuthSnapshot? kept) => Set(kept is null ? AuthState.Initial : AuthSnapshots.Read(kept));

    private void Set(AuthState state)
    {
        if (ReferenceEquals(state, _state))
        {
            return;
        }

        _state = state;
        Action[] subscribers;
        lock (_subscribers)
        {
            subscribers = [.. _subscribers];
        }

        Array.ForEach(subscribers, static changed => changed());
    }

    private ApplyResult Login(AuthState state, AuthInfo? who, string token, bool isOld)
    {
        if (!state.IsEnabled)
        {
            return new ApplyResult(default, Refusal: EtcdErrors.AuthNotEnabled);
        }

        if (Check(who).Known() is not null || who is null)
        {
            // The user's password was changed since it was verified, or the user was deleted.
            return new ApplyResult(default, Refusal: EtcdErrors.AuthOldRevision);
        }

        if (!isOld)
        {
            Tokens.Add(token, who with { Revision = state.Revision });
        }

        return new ApplyResult(default, Token: token);
    }
}
