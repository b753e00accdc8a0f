namespace Vigil.Model;

/// <summary>A request to the store. Every kind of request is defined in this folder.</summary>
internal abstract record Request
{
    private protected Request()
    {
    }
}

/// <summary>A request that may also be part of a transaction.</summary>
internal abstract record KvRequest : Request
{
    private protected KvRequest()
    {
    }
}

/// <summary>An operation of a transaction that is empty, or of a later version of the API. It is refused.</summary>
internal sealed record UnknownOperation : KvRequest;
