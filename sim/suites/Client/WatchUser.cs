using Google.Protobuf;
using Grpc.Core;
using Vigil.Client;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Clusters.Clients;

namespace Vigil.Sim.Harness.Suites.Client;

/// <summary>A user of a watch that reads, pauses, requests progress and eventually cancels.</summary>
internal sealed class WatchUser(
    VigilClient client,
    SimProcess process,
    FakeServers servers,
    long maxSplitBytes,
    Func<string, int, int> below,
    Action<string> fail)
{
    private readonly CancellationTokenSource _given = new();
    private readonly CancellationTokenSource _own = new();
    private readonly MemoryCursorStore _positions = new();
    private ExpectedWatchEvents? _owed;
    private WatchHandle? _watch;
    private bool _isResting;
    private bool _isHurried;
    private long _canceledAt;

    /// <summary>Whether the watch may need to read the range itself.</summary>
    public bool MayRead { get; private set; }

    /// <summary>Whether the watch has ended.</summary>
    public bool IsOver { get; private set; }

    /// <summary>The number of callbacks still registered with its tokens, which outlive the watch.</summary>
    public int Registrations =>
        Clusters.Clients.Registrations.CountOf(_given) + Clusters.Clients.Registrations.CountOf(_own);

    /// <summary>Watches until the user cancels.</summary>
    public async Task RunAsync()
    {
        await ReaderPauses.YieldAsync(below("late", 20));
        var options = Draw();
        MayRead = options.SnapshotFirst || options.FromLastRevision || options.Resync;
        _owed = new ExpectedWatchEvents(servers, options, maxSplitBytes, fail);
        try
        {
            do
            {
                _owed.Begin(await _positions.LoadAsync("user", CancellationToken.None));
                _watch = client.Watch(options, _given.Token);
            }
            while (await ReadAsync(_watch, _owed) && options.CursorStore is not null);
        }
        catch (OperationCanceledException canceled)
        {
            CheckCanceled(canceled.CancellationToken);
        }
        catch (WatchCompactedException compacted)
        {
            _owed.CheckCompacted(compacted.CompactRevision);
        }
        catch (WatchCanceledException canceled)
        {
            Check(
                servers.ResponseFaults.HasCanceled(canceled.Reason)
                && canceled.Message.EndsWith(canceled.Reason, StringComparison.Ordinal),
                canceled);
        }
        catch (RpcException failure)
        {
            // A watch that reads the range fails if the range can't be read.
            var isTooLarge = failure.StatusCode == StatusCode.ResourceExhausted
                && servers.Watches.MaxSplitBytes > maxSplitBytes;
            Check(client.IsMerging || MayRead || isTooLarge || servers.ResponseFaults.IsFinal(failure.Status), failure);
        }
        finally
        {
            IsOver = true;
        }
    }

    /// <summary>Requests progress and expects a notification.</summary>
    public Task AskAsync()
    {
        _owed?.Ask();
        return _watch?.RequestProgressAsync() ?? Task.CompletedTask;
    }

    /// <summary>Disables the user's pauses.</summary>
    public void Hurry() => _isHurried = true;

    /// <summary>Checks, long after all faults were healed, that everything was delivered.</summary>
    public void CheckServed()
    {
        if (!IsOver)
        {
            _owed?.CheckServed();
        }
    }

    /// <summary>Cancels the watch by one of its two tokens.</summary>
    public void Cancel()
    {
        _canceledAt = process.Clock.GetTimestamp();
        (below("token", 2) == 0 ? _given : _own).Cancel();
    }

    private ClientWatchOptions Draw()
    {
        var first = below("key", FakeHistory.Keys);
        var begins = below("begins", 8);
        return new ClientWatchOptions
        {
            Key = FakeHistory.KeyOf(first),
            RangeEnd = below("end", 4) switch
            {
                0 => ByteString.Empty,
                1 => ByteString.CopyFrom(0),
                _ => FakeHistory.KeyOf(Math.Min(FakeHistory.Keys, first + 2)),
            },
            StartRevision = below("past", 2) == 0 ? 0 : 1 + below("start", (int)servers.History.Revision),
            PrevKv = below("prev", 2) == 1,
            NoPut = below("noput", 8) == 7,
            NoDelete = below("nodelete", 8) == 7,
            CreatedNotify = below("created", 2) == 1,
            Fragment = below("fragment", 2) == 1,
            SnapshotFirst = begins == 7,
            FromLastRevision = begins == 6,
            Resync = below("resync", 3) == 2,
            CursorStore = below("keeps", 4) == 3 ? _positions : null,
            CursorName = "user",
        };
    }

    /// <returns>True when the user was interrupted while processing a response.</returns>
    private async Task<bool> ReadAsync(WatchHandle watch, ExpectedWatchEvents owed)
    {
        if (below("ask", 3) == 2)
        {
            // Two concurrent requests: the second one is made while the first may still be being written.
            var first = AskAsync();
            await AskAsync();
            await first;
        }

        await foreach (var response in watch.WithCancellation(_own.Token))
        {
            owed.Take(response);
            if (below("leaves", 40) == 39)
            {
                return true;
            }

            if (below("ask", 3) == 2)
            {
                await AskAsync();
            }

            if (!_isHurried && below("rests", 5) == 4)
            {
                _isResting = true;
                await Task.Delay(TimeSpan.FromMilliseconds(below("rest", 20) * 100), process.Clock);
                _isResting = false;
            }

            owed.Done();
        }

        fail("a watch ended as if all events had been delivered");
        return false;
    }

    private void Check(bool isMeant, Exception failure)
    {
        if (!isMeant)
        {
            fail($"a watch ended with {failure.Message}, which no server meant for its user");
        }
    }

    private void CheckCanceled(CancellationToken by)
    {
        var isUsers = (by == _given.Token && _given.IsCancellationRequested)
            || (by == _own.Token && _own.IsCancellationRequested);
        if (!isUsers)
        {
            fail("a watch ended as canceled, by a token that is not its user's");
        }
        else if (!_isResting && process.Clock.GetElapsedTime(_canceledAt) > TimeSpan.FromSeconds(2))
        {
            fail("a watch ended long after it was canceled");
        }
    }
}
