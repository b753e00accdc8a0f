using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Core;
using Vigil.Model;
using Vigil.Server;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Calls a <see cref="VigilClient"/>, which reaches the gRPC services over a simulated network.</summary>
internal sealed class ClientTarget(SimWorld world, SequentialCase test, ModelStore model, List<object> usedOptions)
    : Target
{
    private readonly SimCluster _server = SimCluster.Start(world, new(), plan => plan with
    {
        Store = test.ToStoreOptions(),
        Limits = new ServerLimits
        {
            TxnOpsMax = test.Limits.TxnOpsMax,
            MaxFragmentBytes = test.FragmentBytes,
            ProgressInterval = TimeSpan.FromMinutes(2),
        },
    });

    private VigilClient _client = null!;
    private LibraryTarget _calls = null!;

    public override WatchableStore Store => _server.Stores.Single();

    public override string Prefix => test.HasNamespace ? "namespace/" : "";

    public override async Task OpenAsync()
    {
        if (test.Client.User is { } user)
        {
            await using var admin = Connect(new VigilClientOptions());
            await admin.AddUserAsync(user, test.Client.Password, CancellationToken.None);
            await admin.GrantRoleAsync(user, "root", CancellationToken.None);
            await admin.EnableAuthAsync(CancellationToken.None);
        }

        usedOptions.Add(test.Client);
        _client = test.HasNamespace ? Connect(test.Client).WithNamespace(Prefix) : Connect(test.Client);
        _calls = new LibraryTarget(_client);
    }

    public override Task<Response> SendAsync(Request request) => _calls.SendAsync(request);

    /// <summary>Writes to the store directly. The watches make a little progress after every eighth revision.</summary>
    public override async Task<Response> SendInBurstAsync(Request request)
    {
        await ReaderPauses.YieldAsync(model.State.Revision % 8 == 0 ? 1 : 0);
        return test.HasNamespace ? await SendAsync(request) : Store.Send(request);
    }

    /// <summary>A client copies the keys by reading them as a stream.</summary>
    public override Task<Response> ReadCopyAsync(Request request) => _calls.StreamAsync((RangeRequest)request);

    public override Task WatchAsync(WatchRequest request, Step.Watch step)
    {
        var reader = new ClientReader(world, _client, test.Client, model, usedOptions)
        {
            History = History,
            PassesPosition = step.PassesPosition,
        };
        Readers.Add(reader);
        return reader.StartAsync(request, step.RequireLeader, step.SavesCursor);
    }

    public override Task CacheAsync(Model.KeyRange range)
    {
        var keys = new WatchRequest(range).ToClient().Range;
        var reader = new CacheReader(
            world, model, range, handler => RangeCache.OpenAsync(_client, keys, handler, CancellationToken.None))
        {
            MaxRevisionBytes = test.Client.FragmentedBytesMax,
        };
        Readers.Add(reader);
        return reader.StartAsync();
    }

    /// <remarks>The wait is shorter than the default backoff, so the next writes precede the reconnects.</remarks>
    public override async Task DisconnectAsync()
    {
        await ReaderPauses.YieldAsync(world.Choose("steps before a reset", 20));
        world.Network.Reset(world.Test.Name, ServerNames.Single);
        await world.SettleAsync();
    }

    public override Task RestartAsync()
    {
        _server.Kill(member: 0, isSilent: false);
        _server.Start(member: 0);
        return world.SettleAsync();
    }

    public override Task WaitAsync(int seconds) => world.Delay(TimeSpan.FromSeconds(seconds));

    private VigilClient Connect(VigilClientOptions options)
    {
        var endpoints = Enumerable.Range(0, 2).Select(_ => world.Network.Connect(world.Test, ServerNames.Single));
        return new VigilClient([.. endpoints], options, world.Clock, world.Test, world.Test, owned: []);
    }
}
