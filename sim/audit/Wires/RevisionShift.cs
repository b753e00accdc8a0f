using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace Vigil.Sim.Audit;

/// <summary>Renumbers the revisions of a store that has a history, so that it looks like a new store.</summary>
/// <param name="server">The connection.</param>
/// <param name="offset">The revision at which the store was empty, minus 1.</param>
internal sealed class RevisionShift(CallInvoker server, long offset) : CallInvoker
{
    /// <summary>Adds an offset to each revision in a message. The numbers below 1 have special meanings.</summary>
    public static void Shift(IMessage message, long offset)
    {
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            switch (field.Accessor.GetValue(message))
            {
                case long revision and > 0 when field.Name.EndsWith("revision", StringComparison.Ordinal):
                    field.Accessor.SetValue(message, long.CreateSaturating((Int128)revision + offset));
                    break;
                case IMessage inner:
                    Shift(inner, offset);
                    break;
                case IList list when field.FieldType == FieldType.Message:
                    list.Cast<IMessage>().ToList().ForEach(item => Shift(item, offset));
                    break;
                default:
                    break;
            }
        }
    }

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        server.BlockingUnaryCall(Shifted(method), host, options, request);

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        server.AsyncUnaryCall(Shifted(method), host, options, request);

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        server.AsyncServerStreamingCall(Shifted(method), host, options, request);

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        server.AsyncClientStreamingCall(Shifted(method), host, options);

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        server.AsyncDuplexStreamingCall(Shifted(method), host, options);

    private static T Shifted<T>(T message, long offset)
        where T : class
    {
        Shift((IMessage)message, offset);
        return message;
    }

    /// <remarks>A request is copied, because the client library sends the same instance again in a retry.</remarks>
    private Method<TRequest, TResponse> Shifted<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class
    {
        var (requests, responses) = (method.RequestMarshaller, method.ResponseMarshaller);
        return offset == 0 ? method : new(
            method.Type,
            method.ServiceName,
            method.Name,
            Marshallers.Create(
                (request, context) => requests.ContextualSerializer(
                    Shifted(((IDeepCloneable<TRequest>)request).Clone(), offset), context),
                requests.ContextualDeserializer),
            Marshallers.Create(
                responses.ContextualSerializer,
                context => Shifted(responses.ContextualDeserializer(context), -offset)));
    }
}
