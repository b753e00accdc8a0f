using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Google.Protobuf;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Writes and reads a history as JSON, so that the oracle can check it later.</summary>
internal static class HistoryFile
{
    /// <summary>The error of a call that a server doesn't have.</summary>
    public const string Unimplemented = "unimplemented";

    private const string Kind = "vigil-history";
    private const int Format = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>Writes a history.</summary>
    /// <param name="path">The file.</param>
    /// <param name="history">The history.</param>
    /// <param name="hasFreshWatches">Whether no watch could be served by a member that lags behind.</param>
    public static async Task WriteAsync(string path, ExecutionHistory history, bool hasFreshWatches)
    {
        var entries = history.Operations.Where(static call => call.IsOfClient).SelectMany(EntriesOf)
            .Concat(history.Watches.SelectMany(watch => EntriesOf(watch, id: history.Operations.Count + watch.Id)))
            .Concat(history.Faults.Select(static fault => Entry(fault.Seq, fault.At, new() { Fault = fault.Text })));
        var document = new HistoryDocument(Kind, Format, [.. entries.OrderBy(one => one.Seq).Select(one => one.Entry)])
        {
            StaleWatches = !hasFreshWatches,
            FinalRevision = history.Converged ? history.FinalRevision ?? 0 : 0,
        };
        await using var file = File.Create(path);
        await JsonSerializer.SerializeAsync(file, document, Json);
    }

    /// <summary>Reads a history, and returns it with the options for its oracle.</summary>
    /// <exception cref="AuditException">The file can't be read, or isn't a valid history.</exception>
    public static (ExecutionHistory History, OracleOptions Options) Read(string path)
    {
        try
        {
            var document = JsonSerializer.Deserialize<HistoryDocument>(File.ReadAllText(path), Json);
            return document switch
            {
                not { Kind: Kind } => throw new InvalidDataException($"It doesn't contain \"kind\": \"{Kind}\"."),
                { Format: not Format } => throw new InvalidDataException(
                    $"Its format is {document.Format}, and this build reads format {Format}."),
                _ => (new HistoryReader(document).Read(), new OracleOptions { SingleMember = !document.StaleWatches }),
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new AuditException($"{path} can't be read: {failure.Message}", failure);
        }
        catch (Exception failure) when (failure is JsonException or InvalidDataException)
        {
            throw new AuditException($"{path} is not a valid history. {failure.Message}", failure);
        }
    }

    private static (long Seq, HistoryEntry Entry) Entry(long seq, TimeSpan at, HistoryEntry entry) =>
        (seq, entry with { At = at.TotalSeconds });

    private static JsonElement ToJson(IMessage message) => JsonElement.Parse(JsonFormatter.Default.Format(message));

    private static IEnumerable<(long Seq, HistoryEntry Entry)> EntriesOf(Operation call)
    {
        var request = ApiMessages.Of(call.Request);
        var method = request is Api.CompactionRequest ? "Compact" : request.Descriptor.Name[..^"Request".Length];
        yield return Entry(
            call.Invoked,
            call.InvokedAt,
            new() { Id = call.Id, Client = call.Client, Call = method, Request = ToJson(request) });
        if (call.ReturnedAt is { } at)
        {
            yield return Entry(call.Returned, at, call.Outcome switch
            {
                { Error: { } error } => new() { Id = call.Id, Error = ModelMapping.MessageOf(error) ?? Unimplemented },
                { Response: { } response } => new() { Id = call.Id, Response = ToJson(ApiMessages.Of(response)) },
                _ => new() { Id = call.Id, Error = call.Failure?.Status.Detail ?? "no response" },
            });
        }
    }

    private static IEnumerable<(long Seq, HistoryEntry Entry)> EntriesOf(WatchRecord watch, long id) => watch.Items
        .Select(item => Entry(item.Seq, item.At, item switch
        {
            WatchReconnected => new() { Id = id, Resumed = true },
            WatchClosed => new() { Id = id, Closed = true },
            _ => new() { Id = id, Response = ToJson(ApiMessages.Of(item)) },
        }))
        .Prepend(Entry(watch.Invoked, watch.InvokedAt, new()
        {
            Id = id,
            Client = watch.Client,
            Call = "Watch",
            Request = ToJson(watch.Request.ToClient().ToRequest(watch.Request.StartRevision).CreateRequest),
            Shared = watch.Request.MayShare,
        }));
}
