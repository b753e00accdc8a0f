using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Mapping;

namespace Vigil.Sim.Harness;

/// <summary>
/// Passes the messages of a server's calls through the JSON gateway's reader and writer, with Google's formatter and
/// parser at the other end. Each message must come out as it went in.
/// </summary>
/// <remarks>HTTP itself is not simulated: <c>scenarios/gateway</c> tests it over real connections.</remarks>
internal sealed class GatewayCheck(Action<Law, string> fail) : Interceptor
{
    /// <summary>Above this size a message takes longer to check than a whole execution takes to run.</summary>
    private const int MaxSmallBytes = 1_024;

    private static readonly HashSet<string> Methods = [.. Routes.All.Values];

    /// <summary>The types of messages that were checked with all their fields set.</summary>
    private readonly HashSet<MessageDescriptor> _filled = [];

    /// <summary>The types of which a large message was checked.</summary>
    private readonly HashSet<MessageDescriptor> _large = [];
    private int _requests;

    /// <summary>Returns a binder that adds this check to the services that are bound to a server.</summary>
    public ServiceBinderBase Before(ServiceBinderBase server) => new InterceptedBinder(server, this);

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        if (!Methods.Contains(context.Method))
        {
            return await continuation(request, context);
        }

        await CheckRequestAsync((IMessage)request);
        var response = await continuation(request, context);
        CheckResponse((IMessage)response);
        return response;
    }

    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        var both = new CheckedStream<TRequest, TResponse>(this, requestStream, responseStream);
        return Methods.Contains(context.Method)
            ? continuation(both, both, context)
            : continuation(requestStream, responseStream, context);
    }

    /// <summary>Requests take the spellings by turns; a filled message takes all.</summary>
    private async Task CheckRequestAsync(IMessage request)
    {
        var spellings = JsonSpellings.All;
        if (ShouldCheck(request))
        {
            await CheckRequestAsync(request, spellings[_requests++ % spellings.Count](request));
        }

        if (FilledOnce(request.Descriptor) is { } filled)
        {
            foreach (var spell in spellings)
            {
                await CheckRequestAsync(filled, spell(filled));
                CheckDamaged(Encoding.UTF8.GetBytes(spell(filled)));
            }
        }
    }

    /// <summary>The count of elements precedes the parser, so it must accept a text that is cut or malformed.</summary>
    private void CheckDamaged(byte[] json)
    {
        var half = json[..(json.Length / 2)];
        var (whole, cut, malformed) = (Count(json), Count(half), Count([.. half, 0, (byte)' ']));
        if (cut > whole || malformed != cut)
        {
            fail(Law.Compatible, $"The gateway counts {whole} elements, {cut} in a half, and {malformed} if damaged.");
        }

        static long Count(byte[] text) => JsonRequests.Count(new ReadOnlySequence<byte>(text)).Count;
    }

    /// <summary>Every small message is checked, and the first large one of each type.</summary>
    private bool ShouldCheck(IMessage message) =>
        message.CalculateSize() <= MaxSmallBytes || _large.Add(message.Descriptor);

    /// <summary>A message with values that workloads don't have; null if its type has had one.</summary>
    private IMessage? FilledOnce(MessageDescriptor kind) =>
        _filled.Add(kind) ? JsonSpellings.Fill(kind, _requests) : null;

    private async Task CheckRequestAsync(IMessage request, string json)
    {
        var body = PipeReader.Create(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(json)));
        try
        {
            var read = await new JsonRequests(body, request.Descriptor, int.MaxValue)
                .NextAsync(isAlone: true, CancellationToken.None);
            if (!request.Equals(read))
            {
                fail(Law.Compatible, $"The gateway reads {json} as {read.ToText()}.");
            }
        }
        catch (RpcException refusal)
        {
            fail(Law.Compatible, $"The gateway rejects {json}: {refusal.Status.Detail}");
        }
    }

    private void CheckResponse(IMessage response)
    {
        if (ShouldCheck(response))
        {
            CheckWritten(response);
        }

        if (FilledOnce(response.Descriptor) is { } filled)
        {
            CheckWritten(filled);
        }
    }

    private void CheckWritten(IMessage response)
    {
        var json = Encoding.UTF8.GetString(JsonFormat.Build(writer => JsonFormat.Write(writer, response)).Span);
        var expected = response.Descriptor.Parser.ParseFrom(response.ToByteString());
        ClearOwnFields(expected);
        if (!expected.Equals(JsonParser.Default.Parse(json, response.Descriptor)))
        {
            fail(Law.Compatible, $"The gateway writes {response.ToText()} as {json}.");
        }
    }

    /// <summary>Removes the epochs, which etcd's JSON doesn't have.</summary>
    private static void ClearOwnFields(IMessage message)
    {
        (message as Api.ResponseHeader)?.Epoch = 0;
        var values = message.Descriptor.Fields.InDeclarationOrder().Select(field => field.Accessor.GetValue(message));
        foreach (var part in values.SelectMany(static value => value as IEnumerable<object> ?? [value]))
        {
            if (part is IMessage inner)
            {
                ClearOwnFields(inner);
            }
        }
    }

    private sealed class CheckedStream<TRequest, TResponse>(
        GatewayCheck check, IAsyncStreamReader<TRequest> requests, IServerStreamWriter<TResponse> responses)
        : IAsyncStreamReader<TRequest>, IServerStreamWriter<TResponse>
        where TRequest : class
        where TResponse : class
    {
        public TRequest Current => requests.Current;

        public WriteOptions? WriteOptions
        {
            get => responses.WriteOptions;
            set => responses.WriteOptions = value;
        }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!await requests.MoveNext(cancellationToken))
            {
                return false;
            }

            await check.CheckRequestAsync((IMessage)Current);
            return true;
        }

        public Task WriteAsync(TResponse message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(TResponse message, CancellationToken cancellationToken)
        {
            check.CheckResponse((IMessage)message);
            return responses.WriteAsync(message, cancellationToken);
        }
    }
}
