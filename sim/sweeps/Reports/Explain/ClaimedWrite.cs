using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>The revision that the response to a put claims to have created.</summary>
/// <param name="Revision">The revision.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value of the key from that revision on.</param>
internal sealed record ClaimedWrite(long Revision, string Key, string Value)
{
    /// <summary>A readable form.</summary>
    public string Text => $"{Key}={Value}";

    /// <summary>The claim of an operation; null when it is not a put or has no response with a revision.</summary>
    public static ClaimedWrite? Of(Operation operation) =>
        operation is { Request: PutRequest put, Outcome: { IsOk: true, Response: { } response } }
            ? new ClaimedWrite(response.Revision, put.Key.ToString(), put.Value.ToString())
            : null;
}
