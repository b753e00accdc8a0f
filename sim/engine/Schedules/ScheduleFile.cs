using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Engine;

/// <summary>The content of a schedule file.</summary>
/// <param name="Message">What failed; empty when nothing did.</param>
/// <param name="Strategy">The strategy that found the execution.</param>
/// <param name="Seed">The seed of the execution that it was shrunk from.</param>
/// <param name="Hash">The hash of the execution.</param>
/// <param name="Setup">What was run: a test and its limits, or a workload of Vigil's own simulation.</param>
/// <param name="Choices">The choices, in order.</param>
/// <param name="Order">The order of events by name.</param>
internal sealed record RecordedExecution<TSetup>(
    string Message,
    string Strategy,
    ulong Seed,
    ulong Hash,
    TSetup Setup,
    IReadOnlyList<Choice> Choices,
    EventOrder Order)
{
    /// <summary>The format of the file that it was read from.</summary>
    public int Format { get; init; } = ScheduleFile.Format;

    /// <summary>
    /// Whether the file has only the values of each site, as <see cref="SiteChooser"/> needs them. It has no bounds and
    /// no order of events.
    /// </summary>
    public bool IsCompact { get; init; }
}

/// <summary>Writes and reads schedule files: JSON that later builds can still interpret.</summary>
internal static class ScheduleFile
{
    /// <summary>The format that this build writes.</summary>
    public const int Format = 4;

    /// <summary>The first format that has a <c>setup</c>.</summary>
    private const int FormatWithSetup = 3;

    private const string Kind = "vigil-simulation";

    /// <summary>The kind that the schedules of workloads had before format 3.</summary>
    private const string FormerKind = "vigil-schedule";

    /// <summary>The names beside <c>setup</c>.</summary>
    private static readonly string[] Common =
        ["kind", "format", "message", "strategy", "seed", "hash", "sites", "choices", "events", "order"];

    /// <summary>What is missing, null or unknown in a file is refused.</summary>
    public static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
        NewLine = "\n",
        Converters = { new JsonStringEnumConverter() },
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,

        // Tools that sort keys put a step's "do" behind others.
        AllowOutOfOrderMetadataProperties = true,
    };

    /// <summary>Returns the text of a file.</summary>
    public static string Write<TSetup>(RecordedExecution<TSetup> recorded)
    {
        var (sites, choices) = ChoiceTable.Write(recorded.IsCompact ? [] : recorded.Choices);
        var order = recorded.IsCompact ? EventOrder.Unknown : recorded.Order;
        var document = new Document<TSetup>(
            Kind,
            Format,
            recorded.Message,
            recorded.Strategy,
            $"0x{recorded.Seed:x}",
            $"0x{recorded.Hash:x16}",
            recorded.Setup,
            sites,
            choices)
        {
            Events = order.Labels,
            Order = RunLengths.Write(order.Steps),
            Values = recorded.IsCompact ? ChoiceTable.WriteValues(recorded.Choices) : null,
        };
        return JsonSerializer.Serialize(document, Options) + "\n";
    }

    /// <summary>Reads the text of a file, of this format or an earlier one.</summary>
    /// <exception cref="ScheduleFormatException">The text is something else. The message says why.</exception>
    public static RecordedExecution<TSetup> Read<TSetup>(string text)
    {
        var document = Refusing(() => Parse(text).Deserialize<Document<TSetup>>(Options));
        return document is not { Setup: not null }
            ? throw new ScheduleFormatException("The file's setup is null.")
            : new RecordedExecution<TSetup>(
                document.Message,
                document.Strategy,
                ChoiceTable.ReadNumber(document.Seed, "seed"),
                ChoiceTable.ReadNumber(document.Hash, "hash"),
                document.Setup,
                document.Values is { } values
                    ? ChoiceTable.ReadValues(values)
                    : ChoiceTable.Read(document.Sites, document.Choices),
                ChoiceTable.ReadOrder(document.Events, document.Order))
            {
                Format = document.Format,
                IsCompact = document.Values is not null,
            };
    }

    /// <summary>Whether a schedule belongs to one of Vigil's own suites, and not to a user's test.</summary>
    /// <exception cref="ScheduleFormatException">The text is not a schedule. The message says why.</exception>
    public static bool IsOfSuite(string text) => Refusing(() => Parse(text))["setup"] is JsonObject setup
        && (setup.ContainsKey("suite") || setup.ContainsKey("workload") || setup.ContainsKey("search"));

    private static T Refusing<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception broken) when (broken is JsonException or NotSupportedException)
        {
            // The first line: the serializer appends a description of its own state to some messages.
            throw new ScheduleFormatException(
                $"The file is not valid JSON, or a required value is missing: {broken.Message.Split('\n')[0]}");
        }
    }

    /// <summary>Checks the kind and the format of a file, and returns it in today's format.</summary>
    private static JsonObject Parse(string text)
    {
        if (JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false }) is not JsonObject root
            || root["kind"] is not JsonValue kind
            || kind.ToString() is not (Kind or FormerKind))
        {
            throw new ScheduleFormatException(
                $"The file is not a schedule file: it does not contain \"kind\": \"{Kind}\".");
        }

        if (!root.TryGetPropertyValue("format", out var given)
            || given is not JsonValue value
            || !value.TryGetValue(out int format)
            || format is < 1 or > Format)
        {
            var found = root.ContainsKey("format") ? given?.ToJsonString() ?? "null" : "missing";
            throw new ScheduleFormatException(
                $"The file's format is {found}, but this build reads 1 to {Format}. "
                + $"Use the build that wrote the file.");
        }

        return HasNullItem(root) ? throw new ScheduleFormatException("A list in the file contains null.")
            : format < FormatWithSetup ? Upgrade(root)
            : root;
    }

    /// <summary>Formats 1 and 2 have no <c>setup</c> around its values, and a law for a message.</summary>
    private static JsonObject Upgrade(JsonObject former)
    {
        var setup = new JsonObject();
        var root = new JsonObject { ["setup"] = setup };
        foreach (var (formerName, value) in former)
        {
            var name = formerName == "law" ? "message" : formerName;
            (Common.Contains(name) ? root : setup)[name] = value?.DeepClone();
        }

        return root;
    }

    /// <summary>Whether a list contains null, which the serializer accepts for any type.</summary>
    private static bool HasNullItem(JsonNode? node) => node switch
    {
        JsonArray list => list.Any(static item => item is null || HasNullItem(item)),
        JsonObject map => map.Any(static pair => HasNullItem(pair.Value)),
        _ => false,
    };

    private sealed record Document<TSetup>(
        string Kind,
        int Format,
        string Message,
        string Strategy,
        string Seed,
        string Hash,
        TSetup Setup,
        IReadOnlyList<string> Sites,
        string Choices)
    {
        public IReadOnlyList<string> Events { get; init; } = [];

        public string Order { get; init; } = "";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public OrderedDictionary<string, string?>? Values { get; init; }
    }
}
