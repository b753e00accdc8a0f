using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Represents the leadership of an election, which lasts until this object is disposed or the leadership is lost.
/// </summary>
/// <remarks>This class is thread-safe.</remarks>
public sealed class Leadership : LockHandle
{
    internal Leadership(Session session, ByteString key, long fence)
        : base(session, key, fence)
    {
    }

    /// <summary>Publishes a new value to the observers of the election.</summary>
    /// <param name="value">The value to publish.</param>
    /// <param name="cancellationToken">A token that cancels the wait. The value might still be published.</param>
    /// <exception cref="SessionLostException">The leadership has ended.</exception>
    public Task ProclaimAsync(string value, CancellationToken cancellationToken) =>
        Session.WhileOpenAsync(
            async _ =>
            {
                // Committed exactly once: a delayed duplicate could overwrite a later value.
                var said = await Session.CommitToEndAsync(new TxnRequest
                {
                    Compare = { IsOwner },
                    Success = { Keys.Put(Key, StrictUtf8.Encode(value), Session.LeaseId) },
                });
                return said.Succeeded ? said : throw Session.LostKey(Key);
            },
            cancellationToken);
}
