using System.Net.Sockets;
using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>An HTTP/2 connection between a client and a server, whose streams break together.</summary>
internal sealed class Connection
{
    private readonly List<Exchange> _open = [];
    private readonly FlowWindow? _requestWindow;
    private Status _broken;
    private string? _refusedBy;
    private bool _isStranded;

    public Connection(SimNetwork network, SimProcess client, SimProcess server, FlowControl? flow)
    {
        Flow = flow;
        _requestWindow = flow is null ? null : new FlowWindow(flow.ConnectionWindowBytes) { OnCredit = Resume };
        Network = network;
        Client = client;
        Server = server;
        Up = network.LinkBetween(client.Name, server.Name);
        Down = network.LinkBetween(server.Name, client.Name);
    }

    public SimNetwork Network { get; }

    public SimProcess Client { get; }

    public SimProcess Server { get; }

    public Link Up { get; }

    public Link Down { get; }

    /// <summary>Null if the connection transfers whole messages.</summary>
    public FlowControl? Flow { get; }

    public bool IsBroken { get; private set; }

    /// <summary>True while pings fail: a direction is blocked, or one end is paused or has died silently.</summary>
    public bool IsBlocked =>
        _isStranded || Up.IsBlocked || Down.IsBlocked || !IsAnswering(Client) || !IsAnswering(Server);

    public Exchange Open(string method, Metadata headers)
    {
        var exchange = new Exchange(this, method, headers);
        if (IsBroken)
        {
            exchange.Break(_broken);
            if (_refusedBy is { } server)
            {
                Network.OnRefusedCall?.Invoke(exchange, server);
            }
        }
        else
        {
            _open.Add(exchange);
            if (_isStranded)
            {
                exchange.Strand();
            }

            Network.OnCall?.Invoke(exchange);
        }

        return exchange;
    }

    /// <summary>Stops all deliveries for good, without telling either end.</summary>
    public void Strand()
    {
        _isStranded = true;
        _open.ForEach(static exchange => exchange.Strand());
    }

    /// <summary>Creates the flow of a new stream; null without flow control.</summary>
    public StreamFlow? CreateFlow(bool isOfRequests) =>
        Flow is null ? null : new StreamFlow(Flow, isOfRequests ? _requestWindow : null, Server.Clock);

    private static bool IsAnswering(SimProcess process) => process.IsAlive && !process.IsPaused;

    public void Forget(Exchange exchange) => _open.Remove(exchange);

    public void Resume()
    {
        foreach (var exchange in _open.ToArray())
        {
            exchange.Requests.Resume();
            exchange.Responses.Resume();
        }
    }

    /// <summary>Breaks the connection at both ends at once.</summary>
    public void Break(string why) => Break(new Status(StatusCode.Unavailable, why));

    /// <summary>Breaks a connection that was refused: nothing that is sent on it has arrived.</summary>
    public void BreakRefused(string server)
    {
        _refusedBy = server;
        var cause = new SocketException((int)SocketError.ConnectionRefused);
        Break(new Status(StatusCode.Unavailable, $"Connection refused: {server}.", cause));
    }

    /// <summary>
    /// Breaks the connection as .NET's transport does when pings are not answered: the status is not
    /// <c>Unavailable</c>.
    /// </summary>
    public void BreakSilent()
    {
        const string Why = "The HTTP/2 server didn't respond to a ping request. (HttpProtocolError)";
        Break(new Status(
            StatusCode.Internal, Why, new HttpRequestException(HttpRequestError.HttpProtocolError, Why)));
    }

    private void Break(Status status)
    {
        if (!IsBroken)
        {
            Network.Touch(Client.Resource);
            Network.Touch(Server.Resource);
            IsBroken = true;
            _broken = status;
            foreach (var exchange in _open.ToArray())
            {
                exchange.Break(_broken);
            }

            _open.Clear();
        }
    }
}
