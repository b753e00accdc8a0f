using System.Collections;
using System.Globalization;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Formats etcd's messages for reports. Their own ToString method prints keys and values in base64.</summary>
internal static class MessageFormat
{
    private const int MaxTracedBytes = 48;

    /// <summary>The number of items of a list that a trace shows. The message of a violation shows all items.</summary>
    private const int MaxTracedItems = 4;

    private static readonly ServiceDescriptor[] Services =
    [
        Api.KV.Descriptor, Api.Watch.Descriptor, Api.Lease.Descriptor, Api.Cluster.Descriptor,
        Api.Maintenance.Descriptor, Api.Auth.Descriptor, Api.Lock.Descriptor, Api.Election.Descriptor,
    ];

    private static readonly Dictionary<string, MethodDescriptor> Methods = Services
        .SelectMany(static service => service.Methods)
        .ToDictionary(static method => $"/{method.Service.FullName}/{method.Name}");

    /// <summary>Formats the fields that are set, with keys and values as text.</summary>
    public static string ToText(this IMessage? message) => Format(message, isBrief: false);

    /// <summary>Formats a value that may be a message or a byte string.</summary>
    public static string Of(object? value) => Format(value, isBrief: false);

    /// <summary>Formats a list of messages.</summary>
    public static string ToText(this IEnumerable<IMessage> messages) => Format(messages.ToList(), isBrief: false);

    /// <summary>Briefly formats the payload of a recorded request or response.</summary>
    public static string OfPayload(MessageRecord message)
    {
        var payload = message.Frame.Payload;
        return Parse(message.Method, message.IsRequest, payload) is { } parsed
            ? Briefly(parsed)
            : $"{payload.Length} {(Methods.ContainsKey(message.Method) ? "malformed bytes" : "bytes")}";
    }

    /// <summary>Formats a message with shortened lists and values.</summary>
    public static string Briefly(IMessage message) => Format(message, isBrief: true);

    /// <summary>Decodes a request or response; null if it is malformed, or the method is not etcd's.</summary>
    public static IMessage? Parse(string method, bool isRequest, byte[] payload)
    {
        try
        {
            var descriptor = Methods.GetValueOrDefault(method);
            return (isRequest ? descriptor?.InputType : descriptor?.OutputType)?.Parser.ParseFrom(payload);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static string Format(object? value, bool isBrief) => value switch
    {
        null => "nothing",
        ByteString bytes => Quote(bytes.Span, isBrief),
        string text => Quote(Encoding.UTF8.GetBytes(text), isBrief),
        bool flag => flag ? "true" : "false",
        IMessage message => $"{{{string.Join(", ", FormatFields(message, isBrief))}}}",
        IList list => FormatList(list, isBrief),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    private static IEnumerable<string> FormatFields(IMessage message, bool isBrief)
    {
        var empty = message.Descriptor.Parser.ParseFrom(ByteString.Empty);
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (isBrief && value is Api.ResponseHeader header)
            {
                yield return $"revision: {header.Revision}";
            }
            else if (!Equals(value, field.Accessor.GetValue(empty)))
            {
                yield return $"{field.Name}: {Format(value, isBrief)}";
            }
        }
    }

    private static string FormatList(IList list, bool isBrief)
    {
        var shown = isBrief ? Math.Min(list.Count, MaxTracedItems) : list.Count;
        var items = string.Join(", ", list.Cast<object>().Take(shown).Select(item => Format(item, isBrief)));
        return shown == list.Count ? $"[{items}]" : $"[{items}, and {list.Count - shown} more]";
    }

    private static string Quote(ReadOnlySpan<byte> bytes, bool isBrief)
    {
        var shown = isBrief ? Math.Min(bytes.Length, MaxTracedBytes) : bytes.Length;
        var text = Core.Bytes.Copy(bytes[..shown]).ToEscapedString();
        return shown == bytes.Length ? $"\"{text}\"" : $"\"{text}…\" ({bytes.Length} bytes)";
    }
}
