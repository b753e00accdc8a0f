using Grpc.Core;
using Vigil.Api;
using Vigil.Cli.Check;
using Vigil.Client;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Clients;

/// <summary>The small classes that the calls of a client share.</summary>
[Trait("Category", "Long")]
public sealed class ClientStateTests
{
    private static readonly Endpoint[] Servers = [new(new InProcessChannel(), "a"), new(new InProcessChannel(), "b")];

    [Simulated(Executions = 500)]
    [InlineData(false)]
    [InlineData(true)]
    public Task The_choice_of_an_endpoint_is_linearizable(bool roundRobin) => Concurrently
        .Test(() => new Endpoints(Servers, new VigilClientOptions { RoundRobin = roundRobin }, new SteppedClock()))
        .Operation(endpoints => endpoints.Take().Address)
        .Operation(Indexes, (endpoints, index) => endpoints.Leave(Servers[index]))
        .Operation(Indexes, (endpoints, first) => endpoints.Replace(Servers[first..]))
        .Operation(endpoints => endpoints.Count)
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Each_address_gets_one_connection() => Concurrently.Test(() => new Connections(Connect))
        .Operation(Keys, (connections, url) => Assert.Same(connections.To(url), connections.To(url + "/")), "Reuse")
        .Operation(connections => connections.Dispose())
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task A_load_test_counts_every_put() => Concurrently.Test(() => new PutReport())
        .Operation(Ids, (report, seconds) => report.Succeeded(TimeSpan.FromSeconds(seconds)))
        .Operation(Keys, (report, error) => report.Failed(error))
        .Finally(report => (report.PutsPerSecond, report.SlowestSeconds, report.Errors))
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task Calls_share_a_login_until_it_expires() => Concurrently.Test(() => new Logins())
        .Operation(logins => logins.CallAsync().MustSucceedAsync())
        .Operation(logins => logins.Expire())
        .CheckInvariantAsync(logins => logins.Surplus <= 1);

    private static (CallInvoker Invoker, IDisposable Connection) Connect(string url)
    {
        var channel = new InProcessChannel();
        return (channel, channel);
    }

    private sealed class Logins : Auth.AuthBase
    {
        private readonly CallHeaders _headers = new(new VigilClientOptions { User = "root" }, TimeProvider.System);
        private readonly Endpoint _server;
        private int _surplus;

        public Logins()
        {
            var channel = new InProcessChannel();
            Auth.BindService(channel.Binder, this);
            _server = new Endpoint(channel);
        }

        /// <summary>The number of logins, minus the number of rejected tokens.</summary>
        public int Surplus => _surplus;

        public async Task CallAsync() =>
            Assert.Equal("1", (await _headers.GetAsync(_server, default))?.GetValue("token"));

        public void Expire()
        {
            Interlocked.Decrement(ref _surplus);
            Assert.True(_headers.HasExpired(EtcdErrors.InvalidAuthToken.Message));
        }

        public override Task<AuthenticateResponse> Authenticate(AuthenticateRequest request, ServerCallContext context)
        {
            Interlocked.Increment(ref _surplus);
            return Task.FromResult(new AuthenticateResponse { Token = "1" });
        }
    }
}
