namespace Vigil.Server.Hosting;

/// <summary>The exception that is thrown when the server can't listen on a configured URL.</summary>
/// <remarks>The message contains the URL, the cause and a suggested fix.</remarks>
public sealed class ListenException : IOException
{
    /// <summary>Creates the exception for <paramref name="url"/>.</summary>
    internal ListenException(string url, string cause, string remedy, Exception? inner = null)
        : base($"can't listen on {url}: {cause}; {remedy}", inner)
    {
    }
}
