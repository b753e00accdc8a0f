namespace Vigil.Api;

/// <content>The server's alternative to message objects for the pairs.</content>
public sealed partial class RangeResponse
{
    /// <summary>Pairs that only the server's encoders send, in place of <see cref="Kvs"/>; usually null.</summary>
    internal IUnreadPairs? UnreadKvs { get; set; }
}
