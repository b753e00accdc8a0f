using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Keys and roles. Whatever one member has confirmed, every other one must show at once.</summary>
internal sealed class ModeledContent(ModeledCluster cluster)
{
    private const int Fillers = 12;

    private readonly SortedDictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _roles = new(StringComparer.Ordinal);

    /// <summary>Makes some changes, and reads after each.</summary>
    public async Task WriteAsync()
    {
        for (var left = 1 + cluster.Draw.Below("writes", 5); left > 0; left--)
        {
            await (cluster.Draw.Chance("changes a role", 30) ? ChangeRoleAsync() : PutAsync(left));
        }
    }

    /// <summary>Lets the log grow without a change, so that a member that is away may need a snapshot.</summary>
    public async Task FillLogAsync()
    {
        var asked = cluster.DrawAsked();
        for (var left = Fillers; left > 0; left--)
        {
            await cluster.CallsTo(asked).EndOfAsync(to => new KV.KVClient(cluster.To(asked))
                .DeleteRangeAsync(new() { Key = ByteString.CopyFromUtf8("absent") }, to));
        }
    }

    /// <summary>Reads the keys at any present member. A learner serves only serializable reads.</summary>
    public Task CheckAsync() => ReadAsync(cluster.Draw.OneOf("read", cluster.Present));

    /// <summary>Lets a client that knows one member find the others, and use them.</summary>
    public async Task SyncEndpointsAsync()
    {
        var (world, asked) = (cluster.World, cluster.DrawAsked());
        var connections = new Connections(
            url => (world.Network.Connect(world.Test, new Uri(url).Host), new CancellationTokenSource()));
        await using var client = new VigilClient(
            [$"http://{asked.Name}:2379"], connections, new VigilClientOptions(), world.Clock, world.Test, world.Test);
        var found = await client.SyncEndpointsAsync(CancellationToken.None);
        var right = cluster.Voters.OrderBy(static one => one.Id).SelectMany(one => one.Host?.Identity.ClientUrls ?? []);
        cluster.Require(found.SequenceEqual(right), Law.Reported, $"a client finds {string.Join(", ", found)}");
        if (cluster.Voters.TrueForAll(static one => one.IsPresent))
        {
            var range = await client.GetAsync(KeySelector.Prefix("k"), CancellationToken.None);
            cluster.Require(IsRight(range), Law.LinearizableRevisions, $"a client reads {range.ToText()}");
        }
    }

    private async Task PutAsync(int number)
    {
        var (key, value) = ($"k{cluster.Draw.Below("key", 3)}", $"{cluster.Now.Ticks}.{number}");
        var put = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) };
        await cluster.CallAsync(cluster.DrawAsked(), null, (server, to) => new KV.KVClient(server).PutAsync(put, to));
        _values[key] = value;
        await ReadAsync(cluster.DrawAsked());
    }

    private Task ReadAsync(ModeledMember asked)
    {
        var (kv, calls) = (new KV.KVClient(cluster.To(asked)), cluster.CallsTo(asked));
        var keys = KeySelector.Prefix("k");
        var range = new RangeRequest { Key = keys.Key, RangeEnd = keys.RangeEnd, Serializable = asked.IsLearner };
        return asked.IsLearner || cluster.Draw.Chance("reads a range", 50)
            ? calls.AnswerAsync(to => kv.RangeAsync(range, to), IsRight)
            : calls.AnswerAsync(
                to => kv.TxnAsync(new() { Success = { new RequestOp { RequestRange = range } } }, to),
                answer => IsRight(answer.Responses[0].ResponseRange));
    }

    private async Task ChangeRoleAsync()
    {
        var (role, writer, reader) = ($"r{cluster.Draw.Below("role", 2)}", cluster.DrawAsked(), cluster.DrawAsked());
        var isNew = _roles.Add(role) || !_roles.Remove(role);
        await (isNew
            ? cluster.CallAsync(writer, null, (server, to) => Of(server).RoleAddAsync(new() { Name = role }, to))
            : (Task)cluster.CallAsync(
                writer, null, (server, to) => Of(server).RoleDeleteAsync(new() { Role = role }, to)));
        await (cluster.Draw.Chance("lists roles", 50)
            ? cluster.CallsTo(reader).AnswerAsync(
                to => Of(cluster.To(reader)).RoleListAsync(new(), to), answer => answer.Roles.SequenceEqual(_roles))
            : (Task)cluster.CallAsync(
                reader,
                isNew ? null : EtcdErrors.RoleNotFound,
                (server, to) => Of(server).RoleGetAsync(new() { Role = role }, to)));

        static Api.Auth.AuthClient Of(CallInvoker server) => new(server);
    }

    private bool IsRight(RangeResponse range) => range.Kvs
        .Select(static kv => KeyValuePair.Create(kv.Key.ToStringUtf8(), kv.Value.ToStringUtf8()))
        .SequenceEqual(_values);
}
