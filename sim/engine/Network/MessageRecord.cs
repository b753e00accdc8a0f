namespace Vigil.Sim.Engine;

/// <summary>A message between two processes, and its outcome.</summary>
internal sealed class MessageRecord
{
    internal MessageRecord(
        int id, string from, string to, string method, int call, bool isRequest, Frame frame, LogPlace sent)
    {
        Id = id;
        From = from;
        To = to;
        Method = method;
        Call = call;
        IsRequest = isRequest;
        Frame = frame;
        Sent = sent;
    }

    /// <summary>The number of the message in the execution, from 0.</summary>
    public int Id { get; }

    /// <summary>The process that sent it.</summary>
    public string From { get; }

    /// <summary>The process that it was sent to.</summary>
    public string To { get; }

    /// <summary>The full name of the gRPC method that it belongs to.</summary>
    public string Method { get; }

    /// <summary>The number of its call, from 1, which the call's requests and responses share.</summary>
    public int Call { get; }

    /// <summary>When it was sent.</summary>
    public LogPlace Sent { get; }

    /// <summary>When it arrived or was lost; null when the execution ended before that.</summary>
    public LogPlace? Ended { get; private set; }

    /// <summary>True when its connection broke, or when the receiving process was dead.</summary>
    public bool IsLost { get; private set; }

    /// <summary>True for messages to the server of the call, false for those to the client.</summary>
    public bool IsRequest { get; }

    /// <summary>What it says, if it is not a frame of gRPC; otherwise null.</summary>
    public string? Words { get; set; }

    /// <summary>Whether the trace leaves it out, because other lines say more about its connection.</summary>
    public bool IsHidden { get; set; }

    internal Frame Frame { get; }

    internal void End(LogPlace place, bool isLost)
    {
        Ended = place;
        IsLost = isLost;
    }
}
