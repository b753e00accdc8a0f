namespace Vigil.Model;

/// <summary>A request to the store. Every kind of request is defined in this folder.</summary>
public abstract record Request
{
    private protected Request()
    {
    }
}

/// <summary>A request that may also be part of a transaction.</summary>
public abstract record KvRequest : Request
{
    private protected KvRequest()
    {
    }
}

/// <summary>An operation of a transaction that is empty, or of a later version of the API. It is refused.</summary>
public sealed record UnknownOperation : KvRequest;
