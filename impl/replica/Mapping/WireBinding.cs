using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>
/// Binds services so that malformed messages are refused as the client's fault, with a reason. Otherwise the parser's
/// exception would be treated as a failure of the service.
/// </summary>
/// <remarks>
/// Referred to by each service's <see cref="BindServiceMethodAttribute"/>; ASP.NET Core calls it once, with a null
/// service.
/// </remarks>
internal static class WireBinding
{
    /// <summary>The start of the error text for malformed messages.</summary>
    public const string Refusal = "vigil: a message of ";

    /// <summary>The status of a call for which there is not enough memory.</summary>
    public static readonly Status OutOfMemory = new(StatusCode.ResourceExhausted, "vigil: out of memory");

    /// <summary>The checked form of each method. A process can start many members, and they share these.</summary>
    private static readonly ConditionalWeakTable<IMethod, IMethod> CheckedMethods = [];

    /// <summary>Like <see cref="OutOfMemory"/>, with the cause.</summary>
    public static Status OutOfMemoryFor(string cause) => new(OutOfMemory.StatusCode, $"{OutOfMemory.Detail}: {cause}");

    public static void Bind(ServiceBinderBase binder, Peer.PeerBase? service) =>
        Peer.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, ProvenPeer.ProvenPeerBase? service) =>
        ProvenPeer.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, KV.KVBase? service) =>
        KV.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, Watch.WatchBase? service) =>
        Watch.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, Api.Lease.LeaseBase? service) =>
        Api.Lease.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, Cluster.ClusterBase? service) =>
        Cluster.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, Maintenance.MaintenanceBase? service) =>
        Maintenance.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, Api.Auth.AuthBase? service) =>
        Api.Auth.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, Api.Lock.LockBase? service) =>
        Api.Lock.BindService(new CheckedBinder(binder), service);

    public static void Bind(ServiceBinderBase binder, Election.ElectionBase? service) =>
        Election.BindService(new CheckedBinder(binder), service);

    private static Method<TRequest, TResponse> Checked<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class =>
        (Method<TRequest, TResponse>)(CheckedMethods.TryGetValue(method, out var known)
            ? known
            : CheckedMethods.GetOrAdd(method, CreateChecked(method)));

    private static Method<TRequest, TResponse> CreateChecked<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class
    {
        var plain = method.RequestMarshaller;
        var shape = RequestShape.Of(method);
        var request = Marshallers.Create(plain.ContextualSerializer, Read);
        var response = Marshallers.Create(Write, method.ResponseMarshaller.ContextualDeserializer);
        return new Method<TRequest, TResponse>(method.Type, method.ServiceName, method.Name, request, response);

        void Write(TResponse message, SerializationContext context)
        {
            if (!PacedEncoder.TrySerialize((IMessage)message, context))
            {
                method.ResponseMarshaller.ContextualSerializer(message, context);
            }
        }

        TRequest Read(DeserializationContext context)
        {
            // The limits of a transaction depend on the member, so its host checks them when it reserves memory.
            if (context.PayloadLength > shape.MaxElements)
            {
                RequestElements.OfProtobuf(context.PayloadAsReadOnlySequence(), shape).Admit(shape.MaxElements);
            }

            try
            {
                return plain.ContextualDeserializer(context);
            }
            catch (InvalidProtocolBufferException e)
            {
                throw new RpcException(new Status(
                    StatusCode.InvalidArgument,
                    $"{Refusal}{context.PayloadLength} bytes is not a valid {method.Name} request: {e.Message}"));
            }
            catch (OutOfMemoryException)
            {
                throw new RpcException(OutOfMemory);
            }
        }
    }

    /// <summary>Binds methods so that they reject malformed messages.</summary>
    internal sealed class CheckedBinder(ServiceBinderBase inner) : ServiceBinderBase
    {
        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
            inner.AddMethod(Checked(method), handler);

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler) =>
            inner.AddMethod(Checked(method), handler);

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
            inner.AddMethod(Checked(method), handler);

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
            inner.AddMethod(Checked(method), handler);
    }
}
