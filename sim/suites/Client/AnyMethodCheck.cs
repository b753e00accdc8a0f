using System.Collections;
using System.Reflection;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>
/// Calls any method of the client that sends one request, and loses each answer. The request must have the arguments,
/// and be sent again exactly if that can do no harm.
/// </summary>
internal sealed class AnyMethodCheck(SimProcess process, VigilClientOptions options, Action<string> fail) : Interceptor
{
    /// <summary>The calls whose empty request may be repeated. Source: etcd <c>client/v3/retry.go</c>.</summary>
    private static readonly string[] Repeatable =
    [
        "Range", "Txn", "LeaseTimeToLive", "LeaseLeases", "MemberList", "Status", "Defragment", "HashKV", "Alarm",
        "Downgrade", "AuthStatus", "UserGet", "UserList", "RoleGet", "RoleList",
    ];

    private static readonly MethodInfo[] Methods =
    [
        .. typeof(VigilClient).GetMethods()
            .Where(static method => method.ReturnType.IsAssignableTo(typeof(Task))
                && method.ReturnType.GenericTypeArguments is [var answer] && answer.IsAssignableTo(typeof(IMessage))
                && answer != typeof(LeaseKeepAliveResponse))
            .OrderBy(static method => $"{method}", StringComparer.Ordinal),
    ];

    private readonly List<(string Method, IMessage Request)> _sent = [];

    /// <summary>Checks one method.</summary>
    public async Task RunAsync()
    {
        var method = Methods[process.Scheduler.Choices.Next(ChoiceKind.Workload, "method", Methods.Length)];
        var arguments = method.GetParameters().Select(ArgumentOf).ToList();
        var nowhere = new SimNetwork(process.Scheduler, new LinkOptions()).Connect(process, "nowhere");
        await using var client = new VigilClient([nowhere.Intercept(this)], options, process.Clock, process, process);
        var call = method.Invoke(client, [.. arguments.Select(static one => one.Value)]) as Task ?? Task.CompletedTask;
        await Task.WhenAny(call);
        if (call.Exception?.InnerException is not RpcException || _sent is not [var (name, request), ..])
        {
            fail($"{method.Name} got no response, and ended as {call.Status}");
        }
        else if (_sent.Count != (Repeatable.Contains(name) ? options.AttemptsMax : 1))
        {
            fail($"{method.Name} sent {name} {_sent.Count} times, with {options.AttemptsMax} attempts");
        }
        else if (arguments.SelectMany(static one => one.Fields).Except(FieldsOf(request)).Any())
        {
            fail($"{method.Name} left an argument out of {request.ToText()}");
        }
    }

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        _sent.Add((context.Method.Name, (IMessage)request));
        var lost = new Status(StatusCode.Unavailable, "the answer was lost");
        return new AsyncUnaryCall<TResponse>(
            Task.FromException<TResponse>(new RpcException(lost)),
            Task.FromResult(Metadata.Empty),
            () => lost,
            static () => [],
            static () => { });
    }

    /// <summary>A value that no other parameter has, and the values of fields that it must become.</summary>
    private static (object? Value, object[] Fields) ArgumentOf(ParameterInfo parameter)
    {
        var (type, text) = (parameter.ParameterType, $"{parameter.Name}");
        var (bytes, end) = (ByteString.CopyFromUtf8(text), ByteString.CopyFromUtf8("z"));
        return type == typeof(string) ? (text, [bytes])
            : type == typeof(IEnumerable<string>) ? (new[] { text, "z" }, [bytes, end])
            : type == typeof(ReadOnlyMemory<byte>) ? (bytes.Memory, [bytes])
            : type == typeof(byte[]) ? (bytes.ToByteArray(), [bytes])
            : type == typeof(ByteString) ? (bytes, [bytes])
            : type == typeof(KeySelector) ? (new KeySelector(bytes, end), [bytes, end])
            : type == typeof(TimeSpan) ? (TimeSpan.FromSeconds(7), [7L])
            : type == typeof(long) ? (7L, [7L])
            : type == typeof(ulong) ? (7UL, [7UL])
            : type == typeof(bool) ? (true, [true])
            : type.IsEnum ? (Enum.ToObject(type, 1), [Enum.ToObject(type, 1)])
            : (Activator.CreateInstance(type), []);
    }

    private static IEnumerable<object> FieldsOf(object? value) => value switch
    {
        null => [],
        string text => [ByteString.CopyFromUtf8(text)],
        IList items => items.Cast<object>().SelectMany(FieldsOf),
        IMessage message => message.Descriptor.Fields.InFieldNumberOrder()
            .SelectMany(field => FieldsOf(field.Accessor.GetValue(message))),
        _ => [value],
    };
}
