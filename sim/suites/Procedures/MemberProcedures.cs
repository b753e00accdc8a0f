using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Sim.Harness;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>Adds, starts, changes and removes members, also where that must be refused.</summary>
/// <remarks>
/// Source: docs/server/recovering.md; etcd <c>etcdserver/server.go</c> and <c>membership/cluster.go</c>.
/// </remarks>
internal sealed class MemberProcedures(ModeledCluster cluster)
{
    private const int MembersMax = 6;

    /// <summary>Stands for an ID that no member has.</summary>
    private static readonly ModeledMember Unknown = new(0xBAD, "nobody", []);

    /// <summary>The version of the log that all members have supported at some time.</summary>
    private int _version = Versions.Known;

    /// <summary>Adds a learner or a voter, and mostly starts it.</summary>
    public async Task AddAsync()
    {
        if (cluster.Members.Count >= MembersMax)
        {
            return;
        }

        var (name, voters, isLearner) = (cluster.Host.NewName(), cluster.Voters, cluster.Draw.Chance("learner", 60));
        var (urls, refusal) = DrawUrls(name);
        refusal ??= isLearner
            ? cluster.Members.Count - voters.Count >= cluster.Options.LearnersMax ? EtcdErrors.TooManyLearners : null
            : voters.Count > 1 ? RefusalOf([.. voters, Unknown]) : null;
        var request = new MemberAddRequest { IsLearner = isLearner, PeerURLs = { urls } };
        if (await CallAsync(refusal, (members, to) => members.MemberAddAsync(request, to)) is not { } answer)
        {
            return;
        }

        var added = new ModeledMember(answer.Member.ID, name, urls) { IsLearner = isLearner };
        cluster.Members.Add(added);
        Compare([answer.Member], [added]);
        Compare(answer.Members, cluster.Members);
        if ((voters.Count == 1 && !isLearner) || cluster.Draw.Chance("starts at once", 70))
        {
            await StartAsync(added);
        }
    }

    /// <summary>Starts a member that was added earlier.</summary>
    public Task StartAsync() =>
        cluster.Members.Find(static one => one.Host is null) is { } added ? StartAsync(added) : Task.CompletedTask;

    /// <summary>Promotes a member.</summary>
    public async Task PromoteAsync()
    {
        var member = cluster.Members.Find(static one => one.IsLearner) is { } learner
            && cluster.Draw.Chance("promotes a learner", 85) ? learner : DrawMember();
        var refusal = member == Unknown ? EtcdErrors.MemberNotFound
            : !member.IsLearner ? EtcdErrors.MemberNotLearner
            : !member.IsPresent ? EtcdErrors.LearnerNotReady
            : null;
        if (await CallAsync(refusal, (members, to) => members.MemberPromoteAsync(new() { ID = member.Id }, to))
            is { } answer)
        {
            member.IsLearner = false;
            Compare(answer.Members, cluster.Members);
        }
    }

    /// <summary>Gives a member other peer URLs.</summary>
    public async Task UpdateAsync()
    {
        var member = DrawMember();
        var (urls, refusal) = DrawUrls(member.Name);
        var request = new MemberUpdateRequest { ID = member.Id, PeerURLs = { urls } };
        refusal = member == Unknown ? EtcdErrors.MemberNotFound : refusal;
        if (await CallAsync(refusal, (members, to) => members.MemberUpdateAsync(request, to)) is { } answer)
        {
            member.PeerUrls = urls;
            Compare(answer.Members, cluster.Members);
        }
    }

    /// <summary>Removes a member. One that was asked itself may be switched off at once; others must end.</summary>
    public async Task RemoveAsync()
    {
        var (member, asked) = (DrawMember(), cluster.DrawAsked());
        var refusal = member == Unknown ? EtcdErrors.MemberNotFound
            : member.IsLearner ? null
            : RefusalOf([.. cluster.Voters.Where(one => one != member)]);
        if (await cluster.CallAsync(asked, refusal, (server, to) =>
            new Cluster.ClusterClient(server).MemberRemoveAsync(new() { ID = member.Id }, to)) is not { } answer)
        {
            return;
        }

        cluster.Members.Remove(member);
        Compare(answer.Members, cluster.Members);
        if (member is { IsPresent: true, Host: { } host } && (member != asked || cluster.Draw.Chance("ends", 50)))
        {
            await cluster.SettleAsync();
            await cluster.World.Delay(4 * cluster.Options.ElectionTimeout);
            cluster.Require(host.HasRetired, Law.Convergence, $"{member.Name} was removed, and still runs");
        }

        member.Host?.Retire();
    }

    /// <summary>Asks a member to transfer its leadership.</summary>
    public async Task MoveLeaderAsync()
    {
        var leader = cluster.Leader ?? Unknown;
        var target = cluster.Draw.Chance("to the newest", 40) ? cluster.Members[^1] : DrawMember();
        var asked = cluster.Draw.Chance("asks the leader", 90) ? leader : cluster.DrawAsked();
        var refusal = asked != leader ? EtcdErrors.NotLeader
            : target == Unknown || target.IsLearner ? EtcdErrors.BadLeaderTransferee
            : !target.IsPresent ? EtcdErrors.Timeout
            : null;
        if (refusal is null && !cluster.IsConnected)
        {
            await cluster.CallsTo(asked).EndOfAsync(to => Move(cluster.To(asked), to));
            return;
        }

        var answer = await cluster.CallAsync(asked, refusal, Move);
        await cluster.SettleAsync();
        cluster.Require(
            cluster.Leader == (answer is null ? leader : target), Law.Reported, $"{cluster.Leader?.Name} leads now");

        AsyncUnaryCall<MoveLeaderResponse> Move(CallInvoker server, CallOptions to) =>
            new Maintenance.MaintenanceClient(server).MoveLeaderAsync(new() { TargetID = target.Id }, to);
    }

    /// <summary>
    /// Sends two changes at once. Either may be refused or lost, but a majority must be left, whatever comes of them.
    /// </summary>
    public async Task RaceAsync()
    {
        var kind = cluster.Draw.Below("race", 3);
        await Task.WhenAll(SendAsync(kind), SendAsync(cluster.Draw.Chance("alike", 70) ? kind : (kind + 1) % 3));
        await cluster.World.Delay(2 * cluster.Options.RequestTimeout);
        var known = cluster.Present.Select(static one => one.Host?.Node).MaxBy(static node => node?.Status.Applied);
        foreach (var member in cluster.Members.ToList())
        {
            member.IsLearner &= known?.Membership.Find(member.Id)?.IsLearner == true;
            if (known?.Membership.IsRemoved(member.Id) == true)
            {
                cluster.Members.Remove(member);
                member.Host?.Retire();
            }
        }

        Task SendAsync(int change)
        {
            var (asked, id) = (change == 0 ? cluster.Leader ?? Unknown : cluster.DrawAsked(), DrawMember().Id);
            var (calls, members) = (cluster.CallsTo(asked), new Cluster.ClusterClient(cluster.To(asked)));
            return change switch
            {
                0 => calls.EndOfAsync(to =>
                    new Maintenance.MaintenanceClient(cluster.To(asked)).MoveLeaderAsync(new() { TargetID = id }, to)),
                1 => Task.WhenAll(
                    calls.EndOfAsync(to => members.MemberRemoveAsync(new() { ID = id }, to)),
                    cluster.Draw.Chance("updates it too", 30) && cluster.Members.Find(one => one.Id == id) is { } member
                        ? calls.EndOfAsync(to =>
                            members.MemberUpdateAsync(new() { ID = id, PeerURLs = { member.PeerUrls } }, to))
                        : Task.CompletedTask),
                _ => calls.EndOfAsync(to => members.MemberPromoteAsync(new() { ID = id }, to)),
            };
        }
    }

    /// <summary>Compares what the present members know with the model.</summary>
    public void Check()
    {
        // A build publishes its version when it has caught up, and builds are only changed at a start.
        _version = Math.Max(_version, cluster.Members.Min(static one => one.Version));
        foreach (var node in cluster.Present.Select(static one => one.Host?.Node))
        {
            Compare(node?.Members ?? [], cluster.Members);
            cluster.Require(
                node?.Membership.Version == _version,
                Law.Reported,
                $"the log has version {node?.Membership.Version}, and the members support {_version}");
        }
    }

    /// <summary>The reason why the cluster must not change to other voters; null for none.</summary>
    private static EtcdError? RefusalOf(List<ModeledMember> voters) =>
        !ModeledCluster.IsMajority(voters, static one => one.Host is not null) ? EtcdErrors.MemberNotEnoughStarted
        : !ModeledCluster.IsMajority(voters, static one => one.IsPresent) ? EtcdErrors.Unhealthy
        : null;

    private static string InitialClusterOf(IEnumerable<(string Name, IReadOnlyList<string> Urls)> members) =>
        string.Join(',', members.SelectMany(static one => one.Urls.Select(url => $"{one.Name}={url}")));

    private async Task StartAsync(ModeledMember added)
    {
        if (cluster.Present is not [{ Host: { } other }, ..])
        {
            return;
        }

        var query = new PeerQuery(other.ConnectorOf(cluster.World.Test), cluster.World.Clock, FirstStart.JoinTimeLimit);
        var initial = InitialClusterOf(cluster.Members.Select(static one => (one.Name, one.PeerUrls)));
        var start = new FirstStart(added.Name, added.PeerUrls, initial, "", query);
        var identity = new StorageIdentity(other.Identity.ClusterId, added.Id);
        if (cluster.Draw.Chance("wrong flags", 30))
        {
            await RefuseAsync(added, initial, query, () => start.FindPeersAsync(other.StorageIdentity, default));
        }

        cluster.Log($"starts {added.Name} with --initial-cluster {initial}");
        var first = await start.DecideAsync(isNew: false, CancellationToken.None);
        cluster.Require(first.Identity == identity, Law.Reported, $"{added} identifies itself as {first.Identity}");
        var peers = cluster.Draw.Chance("second start", 20)
            ? await start.FindPeersAsync(identity, CancellationToken.None)
            : first.KnownPeers;
        (added.Version, added.PresentSince) = (cluster.Members.Max(static one => one.Version), cluster.Now);
        added.Host = cluster.Host.Join(added.Id, peers, added.Name);
        added.Host.Start();
        cluster.Rewire();
    }

    /// <summary>Makes one mistake in the flags of a start, which must be refused.</summary>
    private async Task RefuseAsync(ModeledMember added, string initial, PeerQuery query, Func<Task> withOtherData)
    {
        var (name, urls, spare) = (added.Name, added.PeerUrls, $"http://{added.Name}:1");
        var old = cluster.Draw.OneOf("lost", cluster.Present);
        (string What, Func<Task> Start)[] mistakes =
        [
            ("another name", () => JoinAsync("nobody", urls, initial)),
            ("one more advertised URL", () => JoinAsync(name, [.. urls, spare], initial)),
            ("one more initial URL", () => JoinAsync(name, urls, $"{initial},{name}={spare}")),
            ("a URL that was not added", () => JoinAsync(name, [.. urls, spare], $"{initial},{name}={spare}")),
            ("a URL twice", () => JoinAsync(name, urls, $"{initial},nobody={urls[0]}")),
            ("a member without a URL", () => JoinAsync(name, urls, $"{initial},nobody")),
            ("a URL without a port", () => JoinAsync(name, urls, $"{initial},nobody=http://nobody")),
            ("no members", () => JoinAsync(name, urls, "")),
            ("no other members", () => JoinAsync(name, urls, InitialClusterOf([(name, urls)]))),
            ("the state new", () => new FirstStart(name, urls, initial, "", query).DecideAsync(true, default)),
            ($"the flags of {old.Name}", () => JoinAsync(old.Name, old.PeerUrls, initial)),
            ("the data of another member", withOtherData),
            ("a comma in its name", () => JoinAsync($"{name},", urls, initial)),
        ];
        var (what, start) = cluster.Draw.OneOf("mistake", mistakes);
        try
        {
            await start();
            cluster.Fail(Law.Reported, $"a start of {name} with {what} was not rejected");
        }
        catch (StartException refusal)
        {
            cluster.Log($"starts {name} with {what}, which is rejected: {refusal.Message}");
        }

        Task JoinAsync(string self, IReadOnlyList<string> advertised, string members) =>
            new FirstStart(self, advertised, members, "", query).DecideAsync(isNew: false, CancellationToken.None);
    }

    private ModeledMember DrawMember() =>
        cluster.Draw.Chance("unknown member", 5) ? Unknown : cluster.Draw.OneOf("member", cluster.Members);

    /// <summary>Draws the peer URLs of a member, and the reason why it can't have them; null for none.</summary>
    private (List<string> Urls, EtcdError? Refusal) DrawUrls(string name)
    {
        var (own, other) = (MemberConnector.UrlOf(name), cluster.Draw.OneOf("other", cluster.Members));
        var taken = other.Name == name ? null : EtcdErrors.PeerURLExist;
        return cluster.Draw.Below("urls", 16) switch
        {
            0 => ([], EtcdErrors.MemberBadURLs),
            1 => ([own, "nowhere"], EtcdErrors.MemberBadURLs),
            2 => ([other.PeerUrls[^1]], taken),
            3 when taken is not null => ([own, other.PeerUrls[^1]], taken),
            < 8 => ([own, $"http://{name}:1380"], null),
            _ => ([own], null),
        };
    }

    private Task<T?> CallAsync<T>(
        EtcdError? refusal, Func<Cluster.ClusterClient, CallOptions, AsyncUnaryCall<T>> call)
        where T : class => cluster.CallAsync(cluster.DrawAsked(), refusal, (server, to) => call(new(server), to));

    private void Compare(IEnumerable<Member> listed, IEnumerable<ModeledMember> expected)
    {
        var got = string.Join("; ", listed.Select(static one =>
            $"{one.ID:x} {one.Name} at {string.Join(',', one.PeerURLs)}{(one.IsLearner ? ", a learner" : "")}"));
        var right = string.Join("; ", expected.OrderBy(static one => one.Id));
        cluster.Require(got == right, Law.Reported, $"the members are listed as [{got}], but the model has [{right}]");
    }
}
