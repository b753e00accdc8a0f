using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace Vigil.Interop.Differential;

/// <summary>
/// One line of the questions file: a call with its requests, and the parts of the response that aren't compared.
/// </summary>
/// <remarks>
/// The format is <c>KV/Put {"key": "a"}</c>. For a stream, <c>Watch/Watch 3 [{…}, {…}]</c> sends all requests at once
/// and reads 3 responses; the prefix <c>30x</c> repeats a question 30 times. Bytes are written as text, one character
/// per byte. After <c>~</c> follow the JSON names of fields to ignore; fields that identify the cluster always are. A
/// line that begins with <c>#! </c> explains why the next answers differ; <c>#!3.5 </c> applies to that version of
/// etcd only.
/// </remarks>
internal sealed partial record Question(
    int Line, string Text, int Rounds, MethodDescriptor Call, int Responses, JsonArray Requests)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private static readonly ServiceDescriptor[] Services =
    [
        Api.KV.Descriptor, Api.Watch.Descriptor, Api.Lease.Descriptor, Api.Cluster.Descriptor,
        Api.Maintenance.Descriptor, Api.Auth.Descriptor,
    ];

    /// <summary>Different clusters have different IDs and terms. Only Vigil has epochs.</summary>
    private static readonly string[] OfTheCluster = ["clusterId", "memberId", "raftTerm", "epoch"];

    private IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>The reason why the answers are expected to differ; null if they must be equal.</summary>
    public string? Known { get; private init; }

    /// <summary>Reads a file of questions.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="etcd">The version of the etcd under comparison, such as <c>3.5.16</c>.</param>
    /// <exception cref="FormatException">A line is invalid; the message names it.</exception>
    public static IReadOnlyList<Question> ReadAll(string path, string etcd)
    {
        var questions = new List<Question>();
        var number = 0;
        string? known = null;
        foreach (var line in File.ReadLines(path))
        {
            number++;
            if (Mark().Match(line) is { Success: true } mark)
            {
                known = etcd.StartsWith(mark.Groups["version"].Value, StringComparison.Ordinal)
                    ? mark.Groups["reason"].Value
                    : known;
                continue;
            }

            if (line.Length > 0 && line[0] != '#')
            {
                questions.Add(Read(number, line) with { Known = known });
            }

            known = null;
        }

        return questions;
    }

    /// <summary>Sends the question to a server.</summary>
    /// <returns>The responses or the error, as one line.</returns>
    public async Task<string> PutToAsync(CallInvoker server)
    {
        var requests = Requests.Select(request => ToBytes(request, Call.InputType)).ToArray();
        var type = (Call.IsClientStreaming, Call.IsServerStreaming) switch
        {
            (true, true) => MethodType.DuplexStreaming,
            (false, true) => MethodType.ServerStreaming,
            _ => MethodType.Unary,
        };
        var identity = Marshallers.Create(static (byte[] bytes) => bytes, static bytes => bytes);
        var method = new Method<byte[], byte[]>(type, Call.Service.FullName, Call.Name, identity, identity);
        var options = new CallOptions(deadline: DateTime.UtcNow + Timeout);
        var answers = new List<string>();
        try
        {
            switch (type)
            {
                case MethodType.DuplexStreaming:
                    using (var call = server.AsyncDuplexStreamingCall(method, null, options))
                    {
                        foreach (var request in requests)
                        {
                            await call.RequestStream.WriteAsync(request);
                        }

                        await ReadAsync(call.ResponseStream, answers);
                    }

                    break;
                case MethodType.ServerStreaming:
                    using (var call = server.AsyncServerStreamingCall(method, null, options, requests[0]))
                    {
                        await ReadAsync(call.ResponseStream, answers);
                    }

                    break;
                default:
                    using (var call = server.AsyncUnaryCall(method, null, options, requests[0]))
                    {
                        answers.Add(Show(await call.ResponseAsync));
                    }

                    break;
            }
        }
        catch (RpcException failure)
        {
            answers.Add($"{failure.StatusCode}: {failure.Status.Detail}");
        }

        return string.Join(" | ", answers);
    }

    private static Question Read(int number, string line)
    {
        var match = Shape().Match(line);
        try
        {
            var (service, name) = (match.Groups["service"].Value, match.Groups["name"].Value);
            var call = Services.Single(known => known.Name == service).FindMethodByName(name)
                ?? throw new FormatException("there is no such call");
            var json = JsonNode.Parse(match.Groups["json"].Value);
            return new Question(
                number,
                line,
                match.Groups["rounds"].Success ? Number("rounds") : 1,
                call,
                match.Groups["responses"].Success ? Number("responses") : 1,
                json as JsonArray ?? [json])
            {
                LeftOut = match.Groups["left"].Value.Split(',', StringSplitOptions.TrimEntries),
            };
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException or System.Text.Json.JsonException)
        {
            throw new FormatException($"line {number} is no question: {line}: {e.Message}", e);
        }

        int Number(string group) => int.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture);
    }

    private static byte[] ToBytes(JsonNode? request, MessageDescriptor type)
    {
        var json = request?.DeepClone();
        Encode(json, type);
        return type.Parser.ParseJson(json?.ToJsonString() ?? "{}").ToByteArray();
    }

    /// <summary>Converts text to the base64 that JSON uses for bytes.</summary>
    private static void Encode(JsonNode? json, MessageDescriptor type)
    {
        if (json is not JsonObject message)
        {
            return;
        }

        foreach (var (name, value) in message.ToArray())
        {
            var field = type.Fields.InDeclarationOrder().FirstOrDefault(
                field => field.JsonName == name || field.Name == name)
                ?? throw new FormatException($"{type.Name} has no field {name}");
            if (field.FieldType == FieldType.Bytes && value is not null)
            {
                message[name] = Convert.ToBase64String(Encoding.Latin1.GetBytes(value.GetValue<string>()));
            }
            else if (field.FieldType == FieldType.Message)
            {
                foreach (var item in value is JsonArray many ? many.ToArray() : [value])
                {
                    Encode(item, field.MessageType);
                }
            }
        }
    }

    private async Task ReadAsync(IAsyncStreamReader<byte[]> responses, List<string> answers)
    {
        while (answers.Count < Responses && await responses.MoveNext(CancellationToken.None))
        {
            answers.Add(Show(responses.Current));
        }
    }

    private string Show(byte[] response)
    {
        var json = JsonNode.Parse(JsonFormatter.Default.Format(Call.OutputType.Parser.ParseFrom(response)));
        Decode(json, Call.OutputType);
        return json?.ToJsonString(Relaxed) ?? "";
    }

    private static readonly System.Text.Json.JsonSerializerOptions Relaxed = new()
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private void Decode(JsonNode? json, MessageDescriptor type)
    {
        if (json is not JsonObject message)
        {
            return;
        }

        foreach (var (name, value) in message.ToArray())
        {
            var field = type.Fields.InDeclarationOrder().Single(field => field.JsonName == name);
            if (OfTheCluster.Contains(name) || LeftOut.Contains(name))
            {
                message.Remove(name);
            }
            else if (field.FieldType == FieldType.Bytes && value is not null)
            {
                message[name] = value is JsonArray texts
                    ? new JsonArray([.. texts.Select(text => JsonValue.Create(ToText(text)))])
                    : ToText(value);
            }
            else if (field.FieldType == FieldType.Message)
            {
                foreach (var item in value is JsonArray many ? many.ToArray() : [value])
                {
                    Decode(item, field.MessageType);
                }
            }
        }
    }

    private static string ToText(JsonNode? base64) =>
        Encoding.Latin1.GetString(Convert.FromBase64String(base64?.GetValue<string>() ?? ""));

    [GeneratedRegex(@"^#!(?<version>[\d.]*) (?<reason>.+)$")]
    private static partial Regex Mark();

    [GeneratedRegex(
        """^((?<rounds>\d+)x )?(?<service>\w+)/(?<name>\w+)( (?<responses>\d+))? """
        + """(?<json>[\[{].*[\]}])( ~(?<left>[\w, ]+))?$""")]
    private static partial Regex Shape();
}
