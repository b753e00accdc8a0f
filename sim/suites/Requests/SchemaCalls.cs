using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace Vigil.Sim.Suites;

/// <summary>Calls methods that are only known from the schema.</summary>
internal static class SchemaCalls
{
    /// <summary>Makes a unary call.</summary>
    public static Task<IMessage> CallAsync(
        this CallInvoker server, MethodDescriptor method, IMessage request, CallOptions options) =>
        server.AsyncUnaryCall(Describe(method, MethodType.Unary), host: null, options, request).ResponseAsync;

    /// <summary>Sends one request to a method of any kind.</summary>
    /// <returns>The first response; null if a stream ends without one.</returns>
    public static async Task<IMessage?> CallOnceAsync(
        this CallInvoker server, MethodDescriptor method, IMessage request, CallOptions options)
    {
        if (method.IsClientStreaming)
        {
            using var duplex = server.AsyncDuplexStreamingCall(
                Describe(method, MethodType.DuplexStreaming), host: null, options);
            await duplex.RequestStream.WriteAsync(request);
            return await ReadFirstAsync(duplex.ResponseStream);
        }

        if (method.IsServerStreaming)
        {
            using var stream = server.AsyncServerStreamingCall(
                Describe(method, MethodType.ServerStreaming), host: null, options, request);
            return await ReadFirstAsync(stream.ResponseStream);
        }

        return await server.CallAsync(method, request, options);
    }

    private static async Task<IMessage?> ReadFirstAsync(IAsyncStreamReader<IMessage> responses) =>
        await responses.MoveNext(CancellationToken.None) ? responses.Current : null;

    private static Method<IMessage, IMessage> Describe(MethodDescriptor method, MethodType type) => new(
        type, method.Service.FullName, method.Name, MarshallerOf(method.InputType), MarshallerOf(method.OutputType));

    private static Marshaller<IMessage> MarshallerOf(MessageDescriptor type) =>
        Marshallers.Create(static message => message.ToByteArray(), bytes => type.Parser.ParseFrom(bytes));
}
