using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vigil.Sim.Audit;

/// <summary>Serializes stories as human-readable JSON that can be edited.</summary>
internal static class StoryFile
{
    private const string Kind = "vigil-audit-story";
    private const int Format = 1;

    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        Converters = { new JsonStringEnumConverter() },
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowOutOfOrderMetadataProperties = true,
    };

    /// <summary>Writes a story.</summary>
    public static string Write(AuditPlan story) =>
        JsonSerializer.Serialize(new Document(Kind, Format, story), Json) + "\n";

    /// <summary>Reads a story.</summary>
    /// <exception cref="AuditException">The file is not a story or has invalid contents.</exception>
    public static AuditPlan Read(string path)
    {
        string text;
        try
        {
            text = File.ReadAllText(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new AuditException($"{path} can't be read: {failure.Message}", failure);
        }

        return Parse(text, path);
    }

    /// <summary>Reads the text of a story.</summary>
    /// <param name="text">The text.</param>
    /// <param name="path">The path of the file, for error messages.</param>
    /// <exception cref="AuditException">The text is not a story or has invalid contents.</exception>
    public static AuditPlan Parse(string text, string path)
    {
        Document? document;
        try
        {
            document = JsonSerializer.Deserialize<Document>(text, Json);
        }
        catch (JsonException broken)
        {
            throw new AuditException($"{path} is not an audit script: {broken.Message}", broken);
        }

        var complaint = document switch
        {
            not { Kind: Kind } => $"it does not contain \"kind\": \"{Kind}\"",
            { Format: not Format } => $"its format is {document.Format}, and this build reads {Format}",
            { Story: null } => "it has no \"story\" property",
            { Story.Members: < 1 or > 9 } => "members must be from 1 to 9",
            { Story.Clients: null or [] } => "it has no clients",
            { Story.Faults: null } => "it has no list of faults, which may be empty",
            _ when document.Story.Clients.Any(client => client.Steps.Any(step => step is { Do: null })) =>
                "a step has no \"do\"",
            _ when document.Story.Clients.Any(client =>
                client.Steps.Any(step => step.Times < 1 || step.AtOnce < 1 || step.PauseMs < 0)) =>
                "a step's times and atOnce must be at least 1, and pauseMs at least 0",
            _ when document.Story.Clients.Any(client =>
                client.First < AuditFault.Follower || client.First >= document.Story.Members) =>
                "a client's first member does not exist",
            _ when document.Story.Faults.Any(fault => !IsPossible(document.Story, fault)) =>
                "a fault has a member or a client that does not exist, or a negative time",
            _ when document.Story.Faults.Any(fault =>
                (fault.Member == AuditFault.Printer && fault.Printed is null)
                || (fault.UntilStep is { } until && (fault.Client is null || until <= fault.Step))) =>
                "a fault of the member that prints a text needs \"printed\", and \"untilStep\" must be a later step",
            _ => null,
        };
        return complaint is null && document is { Story: { } story }
            ? story
            : throw new AuditException(
                $"{path} is not an audit script: {complaint}. Use a file that vigil-sim audit wrote.");
    }

    private static bool IsPossible(AuditPlan story, AuditFault fault) =>
        fault is { AtMs: >= 0, LastsMs: >= 0, Member: >= AuditFault.Printer }
        && fault.Member < story.Members
        && (fault.Client is not { } client || (client >= 0 && client < story.Clients.Count));

    private sealed record Document(string Kind, int Format, AuditPlan Story);
}
