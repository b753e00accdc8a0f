namespace Vigil.Api;

/// <summary>Key-value pairs of a response that the server reads from its store while it sends them.</summary>
internal interface IUnreadPairs
{
    /// <summary>Their size as a repeated field, in bytes.</summary>
    int EncodedBytes { get; }
}
