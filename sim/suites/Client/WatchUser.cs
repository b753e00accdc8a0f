using Grpc.Core;
using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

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
    private LibraryWatchChecker? _checker;
    private WatchHandle? _watch;
    private bool _isResting;
    private bool _isHurried;
    private long _canceledAt;

    /// <summary>Whether the watch may need to read the range itself.</summary>
    public bool MayRead { get; private set; }

    /// <summary>The first watched key; null until the user has chosen it.</summary>
    public Google.Protobuf.ByteString? Key { get; private set; }

    /// <summary>A revision below which the user needs no history, because it has received everything.</summary>
    public long Position { get; private set; }

    /// <summary>Whether the watch has ended.</summary>
    public bool IsOver { get; private set; }

    /// <summary>The number of callbacks still registered with its tokens, which outlive the watch.</summary>
    public int Registrations =>
        Harness.Registrations.CountOf(_given) + Harness.Registrations.CountOf(_own);

    /// <summary>Watches until the user cancels.</summary>
    public async Task RunAsync()
    {
        await ReaderPauses.YieldAsync(below("late", 20));
        var request = Draw();
        var options = request.ToClient() with
        {
            CursorStore = below("keeps", 4) == 3 ? _positions : null,
            CursorName = "user",
        };
        Key = options.Key;
        MayRead = options.SnapshotFirst || options.FromLastRevision || options.Resync;
        var cursor = new CursorCheck(request, servers.History.Model, fail);
        try
        {
            do
            {
                var saved = (await LoadPositionAsync())?.NextRevision;
                Position = Math.Min(Position, saved ?? 0);
                cursor.Begin(saved, servers.History.Revision);
                var resumed = saved is { } from ? _checker?.ResumeFrom(from) : null;
                _checker = new LibraryWatchChecker(resumed ?? request, servers.History.Model, startsNow: false);
                _watch = client.Watch(options, _given.Token);
            }
            while (await ReadAsync(_watch, _checker, cursor) && options.CursorStore is not null);
        }
        catch (OperationCanceledException canceled)
        {
            CheckCanceled(canceled.CancellationToken);
        }
        catch (WatchCompactedException compacted)
        {
            Verify(checker => checker.Check(new WatchResponse.Compacted(compacted.CompactRevision)));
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
        _checker?.RequestProgress();
        return _watch?.RequestProgressAsync() ?? Task.CompletedTask;
    }

    /// <summary>Disables the user's pauses and restarts, so that it keeps up with its watch.</summary>
    public void Hurry() => _isHurried = true;

    /// <summary>Checks, long after all faults were healed, that everything was delivered.</summary>
    public void CheckServed()
    {
        if (!IsOver)
        {
            Verify(static checker => checker.Idle(mayReconnect: true));
        }
    }

    /// <summary>Cancels the watch by one of its two tokens.</summary>
    public void Cancel()
    {
        _canceledAt = process.Clock.GetTimestamp();
        (below("token", 2) == 0 ? _given : _own).Cancel();
    }

    /// <summary>Most users store a position as text, which must lose nothing.</summary>
    private async Task<WatchPosition?> LoadPositionAsync()
    {
        var position = await _positions.LoadAsync("user", CancellationToken.None);
        if (position is not null && WatchPosition.Parse($"{position}") != position)
        {
            fail($"the text {position} was parsed as another position");
        }

        if (position is { NextRevision: var next }
            && (WatchPosition.Parse($"{next}").NextRevision != next || WatchPosition.TryParse($"{position}:", out _)))
        {
            fail($"the revision of {position} is not parsed, or a text with another field is accepted");
        }

        return position;
    }

    private WatchRequest Draw()
    {
        var first = below("key", FakeHistory.Keys);
        var begins = below("begins", 8);
        var end = below("end", 4) switch
        {
            0 => Blob.Empty,
            1 => Blob.Wrap([0]),
            _ => FakeHistory.KeyOf(Math.Min(FakeHistory.Keys, first + 2)),
        };
        return new WatchRequest(new(FakeHistory.KeyOf(first), end))
        {
            StartRevision = below("past", 2) == 0 ? 0 : 1 + below("start", (int)servers.History.Revision),
            PrevKv = below("prev", 2) == 1,
            NoPut = below("noput", 8) == 7,
            NoDelete = below("nodelete", 8) == 7,
            CreatedNotify = below("created", 2) == 1,
            Fragment = below("fragment", 2) == 1,
            SnapshotFirst = begins == 7,
            FromLastRevision = begins == 6,
            Resync = below("resync", 3) == 2,
            MayShare = client.IsMerging,
        };
    }

    /// <returns>True when the user was interrupted while processing a response.</returns>
    private async Task<bool> ReadAsync(WatchHandle watch, LibraryWatchChecker checker, CursorCheck cursor)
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
            Take(response, cursor);
            if (!_isHurried && below("leaves", 40) == 39)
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

            if (!response.MayOvertakeEvents)
            {
                cursor.Done(checker.Watch);
            }
        }

        fail("a watch ended as if all events had been delivered");
        return false;
    }

    private void Take(Api.WatchResponse response, CursorCheck cursor)
    {
        if (response.Fragment || FakeWatches.SplitBytesOf(response) > maxSplitBytes)
        {
            fail($"a watch whose fragmented revisions are limited to {maxSplitBytes} bytes got {response.ToText()}");
        }

        if (_checker is { IsFirstReadOwed: false } && response.Events is [var first, ..])
        {
            cursor.Delivered(first.Kv.ModRevision);
        }

        Verify(checker => checker.Check(response.ToModel().From(EventSource.Writes)));
        Position = response is { IsProgressNotify: true, MayOvertakeEvents: false } ? response.Header.Revision + 1
            : response.Events is [.., var last] ? last.Kv.ModRevision + 1
            : Position;
    }

    private void Verify(Action<LibraryWatchChecker> check)
    {
        try
        {
            if (_checker is not null)
            {
                check(_checker);
            }
        }
        catch (WatchViolationException violation)
        {
            fail(violation.Message);
        }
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
