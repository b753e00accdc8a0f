using Vigil.Model;

namespace Vigil.Sim.Suites;

/// <summary>An API of the store, in the types of the model. <see cref="StoreRunner"/> compares the two.</summary>
internal interface IStoreTarget
{
    /// <summary>Sends a request. If the store rejects it, the result is a <see cref="RefusedResponse"/>.</summary>
    Task<Response> SendAsync(Request request);
}
