using System.Globalization;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Etcd.Contracts;

/// <summary>Runs the contracts on three processes of etcd. <see cref="OnSimulatedEtcd"/> runs the same ones.</summary>
[Trait("Category", "Tools")]
public sealed class OnRealEtcd
{
    private static readonly int Transfers =
        int.Parse(Environment.GetEnvironmentVariable(TestVariables.Transfers) ?? "10", CultureInfo.InvariantCulture);

    [Fact]
    public Task The_server_is_as_weak_as_the_layer() => RunAsync(members => new ServerContract(members).CheckAsync());

    [Fact]
    public Task No_lock_stays_held_after_leader_transfers() =>
        RunAsync(members => new ClientContract(members).LockDuringAsync(Transfers, members.MoveLeaderAsync));

    [Fact]
    public Task No_lock_stays_held_after_kills() =>
        RunAsync(members => new ClientContract(members).LockDuringKillsAsync());

    [Fact]
    public Task The_client_hides_the_differences() => RunAsync(members => new ClientContract(members).CheckAsync());

    private static async Task RunAsync(Func<Members, Task> contract)
    {
        var program = ServerProgram.Etcd(Tool.PathOf(Tool.NewerEtcd));
        await using var fleet = await Fleet.StartAsync(FleetOptions.Temporary(program, Members.Count));
        using var members = new RealMembers(fleet);
        await contract(members).WaitAsync(Hang.Timeout + TimeSpan.FromSeconds(2 * Transfers));
    }

    private sealed class RealMembers(Fleet fleet) : Members, IDisposable
    {
        private readonly GrpcChannel[] _channels = [.. fleet.Urls.Select(static url => GrpcChannel.ForAddress(
            url,
            new()
            {
                HttpHandler = new SocketsHttpHandler { UseProxy = false },
                DisposeHttpClient = true,
                InitialReconnectBackoff = TimeSpan.FromMilliseconds(50),
                MaxReconnectBackoff = TimeSpan.FromMilliseconds(50),
            }))];

        public override TimeProvider Clock => TimeProvider.System;

        public override CallInvoker Connect(int member) => _channels[member].CreateCallInvoker();

        public override VigilClient CreateClient(int first, VigilClientOptions? options = null) =>
            VigilChannel.Connect([.. fleet.Urls.Skip(first), .. fleet.Urls.Take(first)], options ?? new(), new());

        public override async Task RestartAsync(int member)
        {
            await fleet.KillAsync(member);
            await fleet.RestartAsync(member);
        }

        public void Dispose() => Array.ForEach(_channels, static channel => channel.Dispose());
    }
}
