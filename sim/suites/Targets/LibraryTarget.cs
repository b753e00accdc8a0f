using Grpc.Core;
using Vigil.Client;
using Vigil.Model;
using Vigil.Seams;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Calls a <see cref="VigilClient"/> with the types of the model.</summary>
internal sealed class LibraryTarget(VigilClient client) : IStoreTarget
{
    private readonly LibraryCalls _calls = new(client);

    /// <summary>Converts the response of a gRPC call, or the status with which the store has rejected it.</summary>
    public static async Task<Response> ResponseOfAsync<T>(Task<T> call, Func<T, Response> convert)
    {
        try
        {
            return convert(await call);
        }
        catch (RpcException failure) when (ModelMapping.OutcomeOf(failure).Error is { } error)
        {
            return new RefusedResponse(error);
        }
    }

    public async Task<Response> SendAsync(Request request) =>
        await _calls.SendAsync(request, CancellationToken.None) switch
        {
            ({ } response, _) => response,
            (_, { } failure) => new RefusedResponse(ModelMapping.OutcomeOf(failure).Error ?? throw failure),
            _ => throw Invariant.Unreachable("A call has no result."),
        };

    /// <summary>Reads a range in parts.</summary>
    public Task<Response> StreamAsync(RangeRequest range) => _calls.StreamAsync(range, CancellationToken.None);
}
