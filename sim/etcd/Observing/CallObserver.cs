using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Follows the calls from client machines to the members, whichever library makes them.</summary>
internal sealed class CallObserver
{
    /// <summary>Requests are compared only after this many calls of their method without a pause.</summary>
    private const int MinRepeatsOfMethod = 20;

    private readonly SimWorld _world;
    private readonly EtcdServers _servers;
    private readonly List<ClientView> _clients = [];
    private int _knownMachines;

    /// <summary>Begins to observe the network.</summary>
    public CallObserver(SimWorld world, EtcdServers servers)
    {
        (_world, _servers) = (world, servers);
        Expectations = new Expectations(world);
        world.Network.OnCall = Observe;
    }

    /// <summary>What the test must do in some execution.</summary>
    public Expectations Expectations { get; }

    /// <summary>All machines of the world except the members.</summary>
    public IReadOnlyList<ClientView> Clients
    {
        get
        {
            for (; _knownMachines < _world.Machines.Count; _knownMachines++)
            {
                if (_world.Machines[_knownMachines] is var machine && !_servers.Names.Contains(machine.Name))
                {
                    _clients.Add(new ClientView(machine));
                }
            }

            return _clients;
        }
    }

    /// <summary>The TTLs and deadlines that the clients have used.</summary>
    public ClientTimes Times { get; } = new();

    /// <summary>The virtual time at which a response last arrived at a client.</summary>
    public TimeSpan? DeliveredAt { get; private set; }

    /// <summary>Called before the response to a read departs.</summary>
    public Action<ClientView, Exchange>? OnRead { get; set; }

    /// <summary>Called before the response to an applied write departs.</summary>
    public Action<ClientView, Exchange>? OnWrite { get; set; }

    /// <summary>Called when a client learns that its watch was created, if past events will follow.</summary>
    public Action<ClientView, Exchange>? OnCatchUp { get; set; }

    /// <summary>Called when a client receives a part of a backlog, if further parts will follow.</summary>
    public Action<ClientView, Exchange>? OnBacklog { get; set; }

    /// <summary>Called for each request, response and event.</summary>
    public Action<CallMessage>? OnMessage { get; set; }

    /// <summary>Whether a client that repeats a request without a pause fails the execution.</summary>
    public bool FindsLivelocks { get; set; }

    /// <summary>Adds the calls that fail without a connection to the trace, because no message shows them.</summary>
    public void TraceRefusedCalls() => _world.Network.OnRefusedCall = (call, member) =>
    {
        if (!Clients.Any(client => client.Name == call.ClientName))
        {
            return;
        }

        if (call.Method == EtcdMessages.WatchMethod)
        {
            Log(request: null);
        }
        else
        {
            call.Requests.OnDropped = frame =>
            {
                call.Requests.OnDropped = null;
                Log(EtcdMessages.Decode(call.Method, isRequest: true, frame));
            };
        }

        void Log(IMessage? request) => _world.Log(
            $"{call.ClientName} → {member}", EtcdText.OfRequest(call.Method, request) + EtcdTrace.Refused);
    };

    /// <summary>Counts a situation, at most once in an execution.</summary>
    public void Record(Situation situation)
    {
        if (_world.Tally.Situations.Record($"{situation}"))
        {
            _world.Reach($"{situation}");
        }
    }

    private static void Receive(ClientView client, IMessage? request, IMessage? response)
    {
        var (reads, header) = (request, response) switch
        {
            (RangeRequest range, RangeResponse result) => ([range], result.Header),
            (RangeRequest range, RangeStreamResponse part) => ([range], part.RangeResponse?.Header),
            (TxnRequest txn, TxnResponse result) =>
                ((result.Succeeded ? txn.Success : txn.Failure).Select(static op => op.RequestRange), result.Header),
            _ => (Enumerable.Empty<RangeRequest>(), (ResponseHeader?)null),
        };
        var revision = header?.Revision ?? EtcdMessages.WrittenRevision(response) ?? 0;
        client.HighestRevision = Math.Max(client.HighestRevision, revision);
        foreach (var read in reads.Where(read => revision > 0 && read is { CountOnly: false }))
        {
            client.AddRead(EtcdMessages.RangeOf(read.Key, read.RangeEnd), read.Revision > 0 ? read.Revision : revision);
        }
    }

    private void Observe(Exchange call)
    {
        if (!_servers.Names.Contains(call.ServerName)
            || Clients.FirstOrDefault(view => view.Name == call.ClientName) is not { } client)
        {
            return;
        }

        client.LastMember = call.ServerName;
        call.Responses.OnDelivered = _ => DeliveredAt = _world.Scheduler.Now;
        if (call.ServerName == _servers.Isolated
            && _servers.StoreOf(call.ServerName)?.CurrentRevision < client.HighestRevision)
        {
            Record(Situation.ReachedLaggingMember);
        }

        var isCheck = false;
        if (call.Method == EtcdMessages.WatchMethod)
        {
            client.Streams.RemoveAll(static stream => stream.IsClosed);
            client.Streams.Add(new WatchObserver(this, _servers.History, client, call, _world.Scheduler.Now));
        }
        else
        {
            ObserveRequest(client, call, onRequest: request => isCheck = client.Streams.Exists(
                stream => stream.Member == call.ServerName && stream.Check.Record(request, _world.Scheduler.Now)));
        }

        Frame? request = null;
        call.Requests.OnSent += frame => Announce(frame, MessageMoment.BeforeRequest);
        call.Responses.OnSent += frame => Announce(frame, MessageMoment.BeforeResponse);
        call.Responses.OnDelivered += frame => Announce(frame, MessageMoment.AfterResponse);

        void Announce(Frame frame, MessageMoment moment)
        {
            if (frame.Kind is not (FrameKind.Message or FrameKind.Trailers))
            {
                return;
            }

            if (moment == MessageMoment.BeforeRequest)
            {
                request = frame;
                Times.AddDeadline(call.Timeout);
                CheckRepetition(client, call.Method, frame);
            }
            else if (moment == MessageMoment.BeforeResponse)
            {
                var isAccepted = frame.Kind == FrameKind.Message || frame.Status.StatusCode == StatusCode.OK;
                Expectations.CountResponse(call.Method, isAccepted);
                client.LastResponse = (call.Method, frame);
            }

            if (request is { } sent)
            {
                OnMessage?.Invoke(new CallMessage(client, call, moment, sent, frame) { IsOfWatchCheck = isCheck });
            }
        }
    }

    private void CheckRepetition(ClientView client, string method, Frame frame)
    {
        var process = client.Machine.Process;
        if (!FindsLivelocks || _world.Retries.Count(process, method) < MinRepeatsOfMethod
            || EtcdMessages.Decode(method, isRequest: true, frame) is not { } message
            || message is WatchRequest { CreateRequest: null })
        {
            return;
        }

        var request = EtcdText.OfRequest(method, message);
        if (_world.Retries.Count(process, request) >= RetryLoops.MaxRepeats)
        {
            var (answered, last) = client.LastResponse;
            var response = answered != method ? ""
                : EtcdMessages.Decode(method, isRequest: false, last) is { } content
                    ? $" … {EtcdText.OfResponse(content)}"
                : $" … {last.Status.StatusCode}: {last.Status.Detail}";
            _world.Break(RetryLoops.Livelock(process, request + response));
        }
    }

    private void ObserveRequest(ClientView client, Exchange call, Action<IMessage?> onRequest)
    {
        IMessage? request = null;
        call.Requests.OnSent = frame =>
        {
            if (request is null)
            {
                request = EtcdMessages.Decode(call.Method, isRequest: true, frame);
                onRequest(request);
            }

            Expectations.Use(EtcdMessages.RangesOf(request));
            Times.AddTtl((request as LeaseGrantRequest)?.TTL ?? 0);
        };
        (byte[]? Payload, IMessage? Message) lastResponse = default;
        call.Responses.OnSent = frame => Respond(client, call, request, DecodeResponse(frame));
        call.Responses.OnDelivered += frame => Receive(client, request, DecodeResponse(frame));

        IMessage? DecodeResponse(Frame frame)
        {
            if (frame.Payload is [] || frame.Payload != lastResponse.Payload)
            {
                lastResponse = (frame.Payload, EtcdMessages.Decode(call.Method, isRequest: false, frame));
            }

            return lastResponse.Message;
        }
    }

    private void Respond(ClientView client, Exchange call, IMessage? request, IMessage? response)
    {
        _servers.Root.Password = (request, response) switch
        {
            (AuthUserAddRequest { Name: RootClient.User } added, not null) => added.Password,
            (AuthUserChangePasswordRequest { Name: RootClient.User } changed, not null) => changed.Password,
            _ => _servers.Root.Password,
        };
        if (response is LeaseGrantResponse grant)
        {
            client.Leases.Add(grant.ID);
        }

        var puts = (request, response) switch
        {
            (TxnRequest txn, TxnResponse result) =>
                (result.Succeeded ? txn.Success : txn.Failure).Select(static op => op.RequestPut).OfType<PutRequest>(),
            (PutRequest put, PutResponse) => [put],
            _ => [],
        };
        client.Keys.UnionWith(puts.Select(static put => Harness.ModelMapping.FromApi(put.Key)));
        if (response is LeaseGrantResponse or LockResponse or CampaignResponse
            || EtcdMessages.WrittenRevision(response) is not null)
        {
            OnWrite?.Invoke(client, call);
        }
        else if (response is RangeResponse or RangeStreamResponse or TxnResponse)
        {
            OnRead?.Invoke(client, call);
        }
    }
}
