namespace Vigil.Model;

/// <summary>Describes requests for reports.</summary>
internal static class RequestText
{
    /// <summary>Appends the options that can change the response. A null option isn't set.</summary>
    public static string Of(string request, params string?[] options) =>
        string.Join(", ", options.OfType<string>()) is { Length: > 0 } set ? $"{request} ({set})" : request;
}
