using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Concurrency;

/// <summary>Keeps the consumers of a queue from all racing for the same item.</summary>
/// <remarks>
/// A consumer draws a place in a window that widens when it loses a race, and narrows when it wins one. The place
/// selects among the oldest items, and delays a consumer that has waited. Nothing is stored, so a consumer that has
/// crashed delays no other. Threads can overwrite each other's estimates, because any estimate is safe.
/// </remarks>
internal sealed class QueueContention(Session session, QueueKeys keys)
{
    private const int MaxWindow = 256;
    private const int MaxAttemptMs = 50;

    private volatile int _window = 1;
    private volatile int _attemptMs = 1;

    /// <summary>Draws the number of free items to leave to other consumers; 0 until a race was lost.</summary>
    public int DrawPlace() => session.Client.Draw(_window);

    /// <summary>Records the outcome of an attempt to take an item.</summary>
    /// <param name="hasWon">False if another consumer was first.</param>
    /// <param name="begin">The timestamp at which the attempt began.</param>
    public void Record(bool hasWon, long begin)
    {
        _window = Math.Clamp(hasWon ? _window * 2 / 3 : _window * 4, 1, MaxWindow);
        _attemptMs = (int)Math.Clamp(session.Client.Time.GetElapsedTime(begin).TotalMilliseconds, 1, MaxAttemptMs);
    }

    /// <summary>Waits until some item has been free for a random pause.</summary>
    /// <remarks>The watch shows when another consumer is first, so most waiting consumers make no call.</remarks>
    /// <param name="look">The caller's last look, with all items that were free.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>May complete without a free item: callers must look again.</returns>
    public async Task WaitForTurnAsync(QueueLook look, CancellationToken cancellationToken)
    {
        var unheld = look.Free.Select(item => keys.HoldOf(item.Key)).ToHashSet();
        using var turn = LongTimers.CancelAfter(DrawPause(unheld), session.Client.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(turn.Token, cancellationToken);
        try
        {
            await Keys.ChangeAsync(session, ClientWatchOptions.For(keys.All), look.Header, either.Token, IsTurn);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The pause is over.
        }

        bool IsTurn(WatchResponse response)
        {
            var wasEmpty = unheld.Count == 0;
            foreach (var change in response.Events)
            {
                Apply(change, unheld);
            }

            if (wasEmpty == (unheld.Count == 0))
            {
                return false;
            }

            var pause = DrawPause(unheld);
#pragma warning disable RS0030 // The source has a timer of the client's clock, and this call changes that timer.
            turn.CancelAfter(pause);
#pragma warning restore RS0030
            return pause == TimeSpan.Zero;
        }
    }

    /// <remarks>
    /// The number of consumers that wake doubles only every two attempts, so the first has few rivals however many
    /// wait, and the pause stays short.
    /// </remarks>
    private TimeSpan DrawPause(HashSet<ByteString> unheld) => unheld.Count == 0
        ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromMilliseconds((int)(2 * _attemptMs * Math.Log2(1 + DrawPlace())));

    /// <summary>Updates the set of the holds that free items would have.</summary>
    private void Apply(Event change, HashSet<ByteString> unheld)
    {
        var (key, isPut) = (change.Kv.Key, change.Type == Event.Types.EventType.Put);
        if (keys.Holds.Contains(key))
        {
            _ = isPut ? unheld.Remove(key) : unheld.Add(key);
        }
        else if (keys.IsItem(key))
        {
            _ = isPut && change.Kv.Lease == 0 ? unheld.Add(keys.HoldOf(key)) : unheld.Remove(keys.HoldOf(key));
        }
    }
}
