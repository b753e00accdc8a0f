namespace Vigil.Api;

/// <content>The server's alternative to message objects for the pairs.</content>
public sealed partial class DeleteRangeResponse
{
    /// <summary>Pairs that only the server's encoders send, in place of <see cref="PrevKvs"/>; usually null.</summary>
    internal IUnreadPairs? UnreadPrevKvs { get; set; }
}
