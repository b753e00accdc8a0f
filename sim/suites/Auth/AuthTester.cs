using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// A user whose every response is compared with the permissions that may have applied at that moment.
/// </summary>
internal sealed class AuthTester(
    SimWorld world,
    VigilCluster cluster,
    AuthCaller caller,
    RightsTimeline truth,
    AuthTokenClock clock,
    Func<string> member,
    Action<string> fail)
{
    /// <summary>Shorter than a restarted member needs to find the leader.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>The number of pauses to wait for a member that is down, which is longer than most outages.</summary>
    private const int MaxPauses = 1000;

    private readonly AuthRequests _requests = new(world.Choose);
    private (int Credentials, int Epoch) _shown = (-1, -1);

    /// <summary>
    /// The member that did not respond. It is tried again as soon as it restarts, because its knowledge is most
    /// outdated then. Null for none.
    /// </summary>
    private string? _silent;

    private long Now => world.Scheduler.Steps;

    /// <summary>Sends a request and checks the response.</summary>
    public async Task RequestAsync()
    {
        if (caller.Token is null)
        {
            await LoginAsync();
        }

        await (world.Choose("idle", 16) switch
        {
            15 => clock.WaitForExpiryAsync(),
            > 10 when cluster.IsCalm => world.Delay(AuthTokenClock.Ttl * 0.6),
            _ => Task.CompletedTask,
        });

        var stays = _silent is not null && world.Choose("stays", 4) > 0;
        var to = stays && _silent is not null ? _silent : member();
        for (var i = 0; i < MaxPauses && stays && !cluster.IsRunning(to); i++)
        {
            await Task.Delay(Pause, caller.Process.Clock);
        }

        var (request, begin) = (stays && world.Choose("watches", 2) == 1 ? _requests.Watch() : _requests.Next(), Now);
        truth.LeaseEnds += request.EndsLease ? 1 : 0;
        var refusal = await caller.CallAsync(to, request.SendAsync);
        var possible = (request.Needs.IsOfOperators ? truth.Known : truth.Between(begin, Now))
            .Select(rights => rights.Judge(caller.User, _shown, request.Needs))
            .ToHashSet();
        if (truth.LeaseEnds > (request.EndsLease ? 1 : 0) && request.Needs.IsOfLease)
        {
            possible.Add(AuthVerdict.Allowed);
        }

        if (truth.Between(begin, Now).Any(rights => rights.IsDeleted(caller.User)))
        {
            // The token was accepted, and its user deleted before the request was applied.
            possible.Add(AuthVerdict.Denied);
        }

        if (request.Needs.IsWatch && truth.Known.Any(rights => !rights.IsEnabled))
        {
            // A member that does not know yet that authentication is enabled creates the watch without a check.
            possible.Add(AuthVerdict.Allowed);
        }

        _silent = refusal is not null && AuthCaller.HasUnknownOutcome(refusal) ? to : null;
        if (VerdictOf(refusal) is not { } verdict)
        {
            if (_silent is null)
            {
                // A refusal for another reason, such as a missing lease, renews the token too.
                clock.Used(caller.User, to);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), caller.Process.Clock);
            return;
        }

        truth.LeaseEnds -= request.EndsLease && verdict != AuthVerdict.Allowed ? 1 : 0;
        world.Reach($"{verdict}");
        if (verdict == AuthVerdict.Unknown)
        {
            caller.Token = null;
            possible.UnionWith(clock.MayHaveEnded(caller.User, to) ? [AuthVerdict.Unknown] : []);
        }
        else if (clock.MustHaveEnded(caller.User, to)
            && (!possible.Contains(AuthVerdict.Allowed) || truth.Known.All(rights => rights.IsEnabled)))
        {
            fail($"{caller.User} used an expired token");
        }

        if (!possible.Contains(verdict))
        {
            fail($"{caller.User} requested {request.Text} of {to} and it was {verdict}, rejected with "
                + $"{refusal?.Status.ToString() ?? "nothing"}. It requires {request.Needs}, and should be "
                + string.Join(" or ", possible));
        }

        if (verdict != AuthVerdict.Unknown)
        {
            clock.Used(caller.User, to);
        }
    }

    /// <summary>The result of the permission check; null when the response does not tell.</summary>
    private AuthVerdict? VerdictOf(RpcException? refusal)
    {
        if (refusal is null)
        {
            return AuthVerdict.Allowed;
        }

        if (AuthCaller.IsAboutToken(refusal))
        {
            return AuthVerdict.Unknown;
        }

        if (AuthCaller.Says(refusal, EtcdErrors.PermissionDenied))
        {
            return AuthVerdict.Denied;
        }

        if (!AuthCaller.HasUnknownOutcome(refusal) && !AuthCaller.Says(refusal, EtcdErrors.LeaseNotFound)
            && !AuthCaller.Says(refusal, EtcdErrors.Compacted))
        {
            fail($"{caller.User} was rejected with {refusal.Status}");
        }

        return null;
    }

    /// <summary>Logs in with the newest password; repeats until it is certain which one was accepted.</summary>
    private async Task LoginAsync()
    {
        while (caller.Token is null)
        {
            var (to, begin) = (member(), Now);
            var number = truth.Newest.Credentials[caller.User];
            var refusal = await caller.LoginAsync(to, AuthOperator.PasswordOf(caller.User, number));
            var possible = truth.Between(begin, Now).ToList();
            if (refusal is null)
            {
                var epochs = possible.Where(rights => rights.IsEnabled).Select(rights => rights.Epoch).ToHashSet();
                if (number < 0
                    || !possible.Exists(rights => rights.IsEnabled && rights.Credentials[caller.User] == number))
                {
                    fail($"{caller.User} logged in with a wrong password");
                }

                clock.Began(caller.User);
                _shown = (number, epochs.FirstOrDefault(-1));
                caller.Token = epochs.Count == 1 ? caller.Token : null;
            }
            else if (AuthCaller.Says(refusal, EtcdErrors.AuthNotEnabled))
            {
                if (possible.TrueForAll(rights => rights.IsEnabled))
                {
                    fail($"{to} says that authentication is off");
                }

                // Continue without a token. Once authentication is enabled, requests will be refused and the user
                // logs in.
                _shown = (-1, -1);
                return;
            }
            else if (AuthCaller.Says(refusal, EtcdErrors.AuthFailed))
            {
                if (number >= 0 && possible.TrueForAll(rights => rights.Credentials[caller.User] == number))
                {
                    fail($"{caller.User} was rejected with the right password");
                }
            }
            else if (!AuthCaller.HasUnknownOutcome(refusal))
            {
                fail($"{caller.User} could not log in: {refusal.Status}");
            }

            if (caller.Token is null)
            {
                // Virtual time only advances while all processes are idle, so wait.
                await Task.Delay(TimeSpan.FromSeconds(1), caller.Process.Clock);
            }
        }
    }
}
