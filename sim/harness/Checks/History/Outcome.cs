using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The outcome of an operation, as its client knows it. The default is <see cref="Unknown"/>.</summary>
internal readonly record struct Outcome
{
    private Outcome(Response response) => Response = response;

    /// <summary>
    /// No response arrived (timeout, lost response, crash): the request may take effect now, later or never.
    /// </summary>
    public static Outcome Unknown => default;

    /// <summary>The response, a <see cref="RefusedResponse"/> for a refusal; null when unknown.</summary>
    public Response? Response { get; }

    /// <summary>True when the store executed the request.</summary>
    public bool IsOk => Response is not null and not RefusedResponse;

    /// <summary>True when it is unknown what happened.</summary>
    public bool IsUnknown => Response is null;

    /// <summary>The reason for a refusal; null when the request was not refused or the outcome is unknown.</summary>
    public ModelError? Error => (Response as RefusedResponse)?.Error;

    /// <summary>
    /// Creates the outcome of a request with a response. <paramref name="response"/> has the header's revision.
    /// </summary>
    public static Outcome Ok(Response response)
    {
        ArgumentNullException.ThrowIfNull(response);
        return new Outcome(response);
    }

    /// <summary>Creates the outcome of a request that was refused and changed nothing.</summary>
    public static Outcome Refused(ModelError error) => new(new RefusedResponse(error));

    /// <summary>A short form for reports.</summary>
    public override string ToString() => Response switch
    {
        null => "unknown",
        RefusedResponse refused => $"refused {refused.Error}",
        _ => $"ok at {Response.Revision}",
    };
}
