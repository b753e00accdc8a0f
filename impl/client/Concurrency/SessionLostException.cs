namespace Vigil.Client.Concurrency;

/// <summary>
/// The exception that is thrown when an operation needs a <see cref="Session"/> that has ended, or a key of the session
/// that was deleted.
/// </summary>
/// <remarks>
/// Other sessions might now hold the locks of the ended session. Open a new session, and acquire the locks that you
/// still need.
/// </remarks>
public sealed class SessionLostException : Exception
{
    /// <summary>Initializes a new instance of the <see cref="SessionLostException"/> class.</summary>
    /// <param name="message">The message that describes the error and how to recover.</param>
    /// <param name="cause">
    /// The exception that revealed the end of the session, or <see langword="null"/> if there is none.
    /// </param>
    public SessionLostException(string message, Exception? cause)
        : base(message, cause)
    {
    }
}
