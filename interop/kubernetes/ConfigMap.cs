using System.Globalization;
using System.Text.Json.Nodes;

namespace Vigil.Interop.Kubernetes;

/// <summary>A ConfigMap with one value, and padding to the size of a usual object.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Value">Its value.</param>
/// <param name="Version">Its resource version, which is the store's revision; 0 before it is created.</param>
internal sealed record ConfigMap(string Name, string Value, long Version)
{
    private static readonly string Padding = new('x', 2000);

    public static ConfigMap Read(JsonNode? json) => new(
        (string?)json?["metadata"]?["name"] ?? "",
        (string?)json?["data"]?["value"] ?? "",
        long.Parse((string?)json?["metadata"]?["resourceVersion"] ?? "0", CultureInfo.InvariantCulture));

    /// <summary>The object to send. An update is refused unless the stored one still has this version.</summary>
    public JsonObject Write() => new()
    {
        ["metadata"] = new JsonObject { ["name"] = Name, ["resourceVersion"] = Version == 0 ? null : $"{Version}" },
        ["data"] = new JsonObject { ["value"] = Value, ["padding"] = Padding },
    };
}
