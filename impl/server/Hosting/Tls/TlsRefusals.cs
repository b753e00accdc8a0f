using Microsoft.Extensions.Logging;

namespace Vigil.Server.Hosting.Tls;

/// <summary>
/// Logs refused connections and problems with this member's own files, each message once an hour. Thread-safe.
/// </summary>
internal sealed class TlsRefusals(ILogger logger, TimeProvider time)
{
    /// <summary>The maximum number of messages per hour about refused connections, which anyone can cause.</summary>
    private const int MaxRefusals = 100;

    private static readonly TimeSpan Window = TimeSpan.FromHours(1);

    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private readonly SortedSet<string> _texts = new(StringComparer.Ordinal);
    private long _windowBegan = time.GetTimestamp();

    /// <summary>Logs a refused connection, up to the limit.</summary>
    public void Add(string refusal) => Add(refusal, MaxRefusals);

    /// <summary>Logs a problem of this member, regardless of the limit.</summary>
    public void Warn(string warning) => Add(warning, int.MaxValue);

    private void Add(string text, int maxTexts)
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_windowBegan) >= Window)
            {
                _windowBegan = time.GetTimestamp();
                _texts.Clear();
            }

            if (_texts.Count >= maxTexts || !_texts.Add(text))
            {
                return;
            }
        }

        logger.LogWarning("{Text}", text);
    }
}
