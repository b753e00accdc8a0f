namespace Vigil.Replica;

/// <summary>etcd's simple tokens: random strings that identify logged-in users. Thread-safe.</summary>
/// <remarks>
/// Every member learns about a login from the log, and tracks on its own when a token was last used with it. Tokens
/// are lost when the process stops. <see cref="AuthCheck"/> checks whether a user's password was changed after its
/// token was issued. Source: etcd <c>server/auth/simple_token.go</c>.
/// </remarks>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="ttl">The time after which an unused token expires.</param>
/// <param name="maxBytes">The memory beyond which the tokens that were unused for longest expire early.</param>
internal sealed class SimpleTokens(TimeProvider time, TimeSpan ttl, long maxBytes = long.MaxValue)
{
    /// <summary>A token's node, its <see cref="AuthInfo"/>, and its entry in a half-full dictionary.</summary>
    private const int TokenBytes = 64 + 32 + 56;

    /// <summary>Guards the other fields.</summary>
    private readonly object _gate = new();
    private readonly Dictionary<string, LinkedListNode<Token>> _byText = new(StringComparer.Ordinal);

    /// <summary>The tokens in the order of their last use, so that the first one expires first.</summary>
    private readonly LinkedList<Token> _byUse = new();
    private long _usedBytes;

    /// <summary>The number of tokens, with expired ones that the next login removes.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _byText.Count;
            }
        }
    }

    /// <summary>Finds the user of a token, and renews the token; null if it is unknown or has expired.</summary>
    public AuthInfo? Find(string text)
    {
        lock (_gate)
        {
            if (!_byText.TryGetValue(text, out var token) || HasEnded(token.Value))
            {
                return null;
            }

            _byUse.Remove(token);
            token.Value = token.Value with { LastUse = time.GetTimestamp() };
            _byUse.AddLast(token);
            return token.Value.Who;
        }
    }

    /// <summary>Adds the token of a login, and removes expired ones.</summary>
    public void Add(string text, AuthInfo who)
    {
        lock (_gate)
        {
            while (_byUse.First is { } oldest && HasEnded(oldest.Value))
            {
                Remove(oldest);
            }

            if (_byText.TryGetValue(text, out var same))
            {
                Remove(same);
            }

            _byText.Add(text, _byUse.AddLast(new Token(text, who, time.GetTimestamp())));
            _usedBytes += SizeOf(text, who);

            // Clients log in again when their token has expired. Rejecting the login would lock everyone out.
            while (_usedBytes > maxBytes && _byUse is { Count: > 1, First: { } unused })
            {
                Remove(unused);
            }
        }
    }

    private static long SizeOf(string text, AuthInfo who) => TokenBytes + AuthSize.Of(text) + AuthSize.Of(who.User);

    private void Remove(LinkedListNode<Token> token)
    {
        _usedBytes -= SizeOf(token.Value.Text, token.Value.Who);
        _byText.Remove(token.Value.Text);
        _byUse.Remove(token);
    }

    private bool HasEnded(Token token) => time.GetElapsedTime(token.LastUse) >= ttl;

    private readonly record struct Token(string Text, AuthInfo Who, long LastUse);
}
