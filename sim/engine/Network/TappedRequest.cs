namespace Vigil.Sim.Engine;

/// <summary>A request that was recorded on the wire.</summary>
/// <param name="To">The process that it was sent to.</param>
/// <param name="Method">The full name of its method.</param>
/// <param name="Call">An object that all requests of a call share.</param>
/// <param name="Payload">Its bytes. The same array is used when the request is sent again.</param>
internal sealed record TappedRequest(string To, string Method, object Call, byte[] Payload)
{
    /// <summary>Whether its receiver has read it; false while it is in flight, and when it was lost.</summary>
    public bool IsRead { get; set; }
}
