using System.Buffers;
using System.Buffers.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Vigil.Server.Hosting;

/// <summary>Which headers of a request are metadata of gRPC. HTTP allows more, and a proxy may add them.</summary>
internal static class RequestMetadata
{
    private static readonly SearchValues<char> KeyLetters =
        SearchValues.Create("-._0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");

    /// <summary>Whether <see cref="Metadata"/> accepts a key.</summary>
    public static bool IsKey(string key) => key.Length > 0 && !key.AsSpan().ContainsAnyExcept(KeyLetters);

    /// <summary>Whether the value of a key is bytes in Base64.</summary>
    public static bool IsBinary(string key) =>
        key.EndsWith(Metadata.BinaryHeaderSuffix, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Removes all other headers from an endpoint's calls: <see cref="ServerCallContext.RequestHeaders"/> would throw.
    /// </summary>
    public static RequestDelegate RemoveInvalid(RequestDelegate serve) => context =>
    {
        List<string>? invalid = null;
        foreach (var (key, values) in context.Request.Headers)
        {
            if (!IsKey(key) || (IsBinary(key) && !IsBase64(values.ToString())))
            {
                (invalid ??= []).Add(key);
            }
        }

        for (var i = 0; i < invalid?.Count; i++)
        {
            context.Request.Headers.Remove(invalid[i]);
        }

        return serve(context);
    };

    /// <summary>gRPC allows Base64 without its padding.</summary>
    private static bool IsBase64(string value) =>
        value.Length % 4 != 1 && Base64.IsValid(value.PadRight((value.Length + 3) / 4 * 4, '='));
}
