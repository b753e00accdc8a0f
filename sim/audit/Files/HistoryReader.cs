using System.Text.Json;
using Google.Protobuf;
using Vigil.Model;
using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.ModelMapping;

namespace Vigil.Sim.Audit;

/// <summary>Records the entries of a history file again, as their clients did.</summary>
internal sealed class HistoryReader
{
    private readonly HistoryDocument _document;
    private readonly FileClock _clock = new();
    private readonly HistoryRecorder _history;
    private readonly Dictionary<long, object> _open = [];

    /// <summary>Prepares to read a document.</summary>
    public HistoryReader(HistoryDocument document) => (_document, _history) = (document, new HistoryRecorder(_clock));

    private long Offset => Math.Max(1, _document.FirstRevision) - 1;

    /// <summary>Returns the history.</summary>
    /// <exception cref="InvalidDataException">An entry is invalid, or there is none.</exception>
    public ExecutionHistory Read()
    {
        if (_document.Entries?.Any(static entry => entry?.Call is not null) != true)
        {
            throw new InvalidDataException("It has no calls in \"entries\".");
        }

        foreach (var (index, entry) in _document.Entries.Index())
        {
            try
            {
                Add(entry ?? throw new InvalidDataException("It is null."));
            }
            catch (Exception invalid) when (invalid is InvalidDataException or IOException or Grpc.Core.RpcException)
            {
                throw new InvalidDataException($"Entry {index + 1} is invalid. {invalid.Message}", invalid);
            }
        }

        var hasConverged = _document.FinalRevision > 0;
        return _history.Finish(hasConverged ? _document.FinalRevision - Offset : null, hasConverged);
    }

    private void Add(HistoryEntry entry)
    {
        _clock.Advance(entry.At);
        if (entry.Fault is { } fault)
        {
            _history.Fault(fault, FaultEffect.Strikes);
            return;
        }

        var id = entry.Id ?? throw new InvalidDataException("It has no \"id\".");
        switch (entry.Call, _open.GetValueOrDefault(id))
        {
            case (not null, null) when entry.Client >= 0:
                _open[id] = Begin(entry);
                break;
            case (not null, _):
                throw new InvalidDataException($"Its client is negative, or the ID {id} is in use.");
            case (null, Operation call):
                _open.Remove(id);
                _history.Return(call, OutcomeOf(entry, call.Request));
                break;
            case (null, WatchRecord watch):
                Add(entry, watch);
                break;
            default:
                throw new InvalidDataException($"No pending call has the ID {id}.");
        }
    }

    private object Begin(HistoryEntry entry)
    {
        if (entry.Call == "Watch")
        {
            var watch = Parse<Api.WatchCreateRequest>(entry.Request).ToModel();
            return _history.StartWatch(entry.Client, watch with { MayShare = entry.Shared });
        }

        return _history.Invoke(entry.Client, entry.Call switch
        {
            "Put" => FromApi(Parse<Api.PutRequest>(entry.Request)),
            "Range" => FromApi(Parse<Api.RangeRequest>(entry.Request)),
            "DeleteRange" => FromApi(Parse<Api.DeleteRangeRequest>(entry.Request)),
            "Txn" => FromApi(Parse<Api.TxnRequest>(entry.Request)),
            "Compact" => new CompactRequest(Parse<Api.CompactionRequest>(entry.Request).Revision),
            "LeaseGrant" when Parse<Api.LeaseGrantRequest>(entry.Request) is var grant => grant.ID == 0
                ? throw new InvalidDataException("A grant needs an ID. Copy it from the response.")
                : new LeaseGrantRequest(grant.ID, grant.TTL),
            "LeaseRevoke" => new LeaseRevokeRequest(Parse<Api.LeaseRevokeRequest>(entry.Request).ID),
            "LeaseKeepAlive" => new LeaseKeepAliveRequest(Parse<Api.LeaseKeepAliveRequest>(entry.Request).ID),
            _ => throw new InvalidDataException($"The oracle doesn't know the call \"{entry.Call}\"."),
        });
    }

    private Outcome OutcomeOf(HistoryEntry entry, Request request) => entry.Error switch
    {
        HistoryFile.Unimplemented => Outcome.Refused(ModelError.Unimplemented),
        { } message => ModelMapping.OutcomeOf(message),
        _ => Outcome.Ok(request switch
        {
            PutRequest => FromApi(Parse<Api.PutResponse>(entry.Response)),
            RangeRequest => FromApi(Parse<Api.RangeResponse>(entry.Response)),
            DeleteRangeRequest => FromApi(Parse<Api.DeleteRangeResponse>(entry.Response)),
            TxnRequest => FromApi(Parse<Api.TxnResponse>(entry.Response)),
            CompactRequest => new CompactResponse(RevisionOf(Parse<Api.CompactionResponse>(entry.Response).Header)),
            LeaseGrantRequest => FromApi(Parse<Api.LeaseGrantResponse>(entry.Response)),
            LeaseKeepAliveRequest => FromApi(Parse<Api.LeaseKeepAliveResponse>(entry.Response)),
            _ => new LeaseRevokeResponse(RevisionOf(Parse<Api.LeaseRevokeResponse>(entry.Response).Header)),
        }),
    };

    private void Add(HistoryEntry entry, WatchRecord watch)
    {
        if (entry.Closed)
        {
            _history.Closed(watch);
        }
        else if (entry.Resumed)
        {
            _history.Reconnected(watch);
        }
        else
        {
            var response = Parse<Api.WatchResponse>(entry.Response);
            response.Header ??= response.Canceled ? new() : throw new InvalidDataException("It has no header.");
            _history.Add(watch, response.Fragment
                ? throw new InvalidDataException("It is a fragment. Join the fragments of a response.")
                : response.ToModel());
        }
    }

    private T Parse<T>(JsonElement? json)
        where T : IMessage, new()
    {
        var text = json?.GetRawText() ?? throw new InvalidDataException($"It has no {typeof(T).Name}.");
        var message = JsonParser.Default.Parse<T>(text);
        RevisionShift.Shift(message, -Offset);
        return message;
    }

    /// <summary>Shows the time of the current entry.</summary>
    private sealed class FileClock : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public void Advance(double seconds) =>
            _ticks = Math.Max(_ticks, long.CreateSaturating(seconds * TimeSpan.TicksPerSecond));

        public override long GetTimestamp() => _ticks;
    }
}
