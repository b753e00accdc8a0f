using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace Vigil.Sim.Suites;

/// <summary>Calls methods that are only known from the schema.</summary>
internal static class SchemaCalls
{
    /// <summary>Makes a unary call.</summary>
    public static Task<IMessage> CallAsync(
        this CallInvoker server, MethodDescriptor method, IMessage request, CallOptions options)
    {
        var unary = new Method<IMessage, IMessage>(
            MethodType.Unary, method.Service.FullName, method.Name, Of(method.InputType), Of(method.OutputType));
        return server.AsyncUnaryCall(unary, host: null, options, request).ResponseAsync;

        static Marshaller<IMessage> Of(MessageDescriptor type) =>
            Marshallers.Create(static message => message.ToByteArray(), bytes => type.Parser.ParseFrom(bytes));
    }
}
