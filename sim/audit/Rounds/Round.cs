using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>One round of an audit: runs a story, heals all faults, and checks what the clients observed.</summary>
internal sealed class Round
{
    private readonly AuditPlan _story;
    private readonly AuditServers _servers;
    private readonly RoundOptions _options;
    private readonly HistoryRecorder _history;
    private readonly ExecutionHistory _seen;
    private readonly List<Violation> _violations = [];
    private readonly List<string> _complaints = [];
    private readonly List<string> _notes = [];
    private readonly RoundClients _clients;
    private Action<Law, string> _fail;

    private Round(
        AuditPlan story, AuditServers servers, IReadOnlyList<int> first, RoundOptions options, Lane lane)
    {
        _story = story;
        _servers = servers;
        _options = options;
        _history = lane.NewHistory();
        _seen = _history.Finish(null, converged: false);
        _fail = Fail;
        _clients = new RoundClients(story, servers, first, lane, _history, (law, text) => _fail(law, text), options);
    }

    /// <summary>Runs a round.</summary>
    /// <exception cref="AuditException">The servers don't support what the story requires.</exception>
    /// <exception cref="OperationCanceledException">It was stopped; no further fault begins or ends.</exception>
    public static async Task<RoundResult> RunAsync(
        AuditPlan story, AuditServers servers, RoundOptions options, CancellationToken stop)
    {
        using var lane = new Lane();
        RoundResult? result = null;
        var narrowed = servers.Support is { LeftOut: [] } ? story : ConformancePlans.Narrow(story, servers.Support);
        var first = await Task.WhenAll(story.Clients.Select(client => servers.FindAsync(client.First))).WaitAsync(stop);
        await lane.Spawn(
            "round", async () => result = await new Round(narrowed, servers, first, options, lane).RunAsync())
            .WaitAsync(stop);
        return result ?? throw new InvalidOperationException("A round ends with a result.");
    }

    private async Task<RoundResult> RunAsync()
    {
        var start = TimeProvider.System.GetTimestamp();
        if (_servers.RevisionOffset > 0)
        {
            _history.Note("audit", () => $"shows the server's revision {_servers.RevisionOffset + 1} as revision 1");
        }

        await WorkAsync();
        long? final = null;
        if (_complaints.Count == 0)
        {
            final = await new Healing(_servers, _clients, _seen, _options.Timeout).ConvergeAsync();
        }

        if (final is { } newest)
        {
            await CompareAsync(newest);
            await CheckNotifiedAsync(newest);
        }
        else if (_complaints.Count == 0)
        {
            _complaints.Add($"No member responded for {_options.Timeout.TotalSeconds} s after all faults were healed.");
        }

        _history.End();
        foreach (var odd in await _clients.StopWatchesAsync())
        {
            Fail(Law.AnsweredInOrder, odd);
        }

        await _clients.DisposeAsync();
        var history = _history.Finish(final, converged: final is not null);
        var isFresh = _servers.Count == 1 && _servers.Support.Features.HasFlag(AdapterFeatures.FreshWatches);
        var verdict = new HistoryOracle(new OracleOptions { SingleMember = isFresh }).Judge(history);
        if (verdict.IsUndecided)
        {
            // A soak test is one long round, so it would otherwise pass without a verdict.
            var findings = _story.IsSoak ? _complaints : _notes;
            findings.Add("No order of the writes was found: too many have an unknown outcome.");
        }

        if (_story.IsSoak && final is not null && LostPuts.Count(history) is > 0 and var lost)
        {
            Fail(Law.Reliable, $"No watch from the first revision delivered {lost} acknowledged puts.");
        }

        return new RoundResult(
            _story,
            history,
            verdict,
            [.. verdict.Violations.Concat(_violations).Where(broken => !_options.Except.Contains(broken.Law.Name))],
            _complaints,
            _notes,
            TimeProvider.System.GetElapsedTime(start))
        {
            LeftOut = [.. _servers.Support.LeftOut, .. _clients.Unimplemented],
            HasFreshWatches = isFresh,
        };
    }

    private async Task WorkAsync()
    {
        try
        {
            await RunStoryAsync();
        }
        catch (AuditException failure)
        {
            _complaints.Add(failure.Message);
        }

        if (_servers.Complaint() is { } ended)
        {
            _complaints.Add(ended);
        }
    }

    private async Task RunStoryAsync()
    {
        var faults = new FaultInjector(_story, _servers, _clients, _history).RunAsync();
        var work = _clients.RunAsync();

        // After the time limit, the faults still have to be ended.
        await (_story.IsSoak ? Task.WhenAny(faults)
            : Task.WhenAny(work, Task.Delay(TimeSpan.FromSeconds(_story.SecondsMax))));
        _clients.Stop();
        _clients.Hurry();
        await Task.WhenAll(work, faults);
    }

    /// <summary>Checks that all members hold identical data.</summary>
    private async Task CompareAsync(long revision)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (_servers.CanCompare)
        {
            var hashes = await _servers.HashAsync(revision);
            if (hashes.All(hash => hash is not null) && hashes.Distinct().Count() == 1)
            {
                return;
            }

            if (TimeProvider.System.GetElapsedTime(begin) > _options.Timeout)
            {
                var differ =
                    string.Join(", ", hashes.Select(hash => hash is { } known ? $"{known:x8}" : "no response"));
                _violations.Add(new Violation(Law.MembersAgree, $"Members differ at revision {revision}: {differ}."));
                return;
            }

            await Task.Delay(100);
        }
    }

    /// <summary>
    /// Checks that every watch that requested progress notifications receives one while the server is idle. A late
    /// one is acceptable, a missing one is not.
    /// </summary>
    private async Task CheckNotifiedAsync(long newest)
    {
        if (_options.ProgressMs == 0)
        {
            return;
        }

        _clients.CalmBegins();
        var begin = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var missing = new List<(Law Law, string Text)>();
            _fail = (law, text) => missing.Add((law, text));
            _clients.CheckNotified(newest, answersRequests: _options.IsStrict);
            _fail = Fail;
            if (missing.Count == 0)
            {
                return;
            }

            if (TimeProvider.System.GetElapsedTime(begin) > _options.Timeout / 2 + 4 * TimeSpan.FromMilliseconds(
                _options.ProgressMs))
            {
                missing.ForEach(one => Fail(one.Law, one.Text));
                return;
            }

            await Task.Delay(50);
        }
    }

    private void Fail(Law law, string text)
    {
        if (_options.IsStrict || (law != Law.AnsweredInOrder && law != Law.InvariantHeld))
        {
            _violations.Add(new Violation(law, text));
        }
        else
        {
            _notes.Add($"{law}, which etcd does not guarantee: {text}");
        }
    }
}
