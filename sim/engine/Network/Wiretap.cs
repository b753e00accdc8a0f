namespace Vigil.Sim.Engine;

/// <summary>
/// Records the latest requests to servers, as an eavesdropper would. Unlike a <see cref="MessageLog"/> it is part of
/// the simulated world, where an attacker may send the requests again.
/// </summary>
/// <param name="network">The network to listen on.</param>
/// <param name="prefix">The prefix of the full names of the methods to record.</param>
internal sealed class Wiretap(SimNetwork network, string prefix)
{
    private const int MaxRequests = 256;

    private readonly int _resource = network.NewObject();
    private readonly List<TappedRequest> _requests = [];

    /// <summary>The recorded requests, oldest first.</summary>
    public IReadOnlyList<TappedRequest> Requests
    {
        get
        {
            network.NoteRead(_resource);
            return _requests;
        }
    }

    internal void Record(string to, string method, object call, Frame frame)
    {
        if (frame.Kind != FrameKind.Message || !method.StartsWith(prefix, StringComparison.Ordinal))
        {
            return;
        }

        network.Touch(_resource);
        if (_requests.Count == MaxRequests)
        {
            _requests.RemoveAt(0);
        }

        _requests.Add(new TappedRequest(to, method, call, frame.Payload));
    }

    /// <summary>The number of times that a process has read a request, whoever sent it.</summary>
    /// <param name="payload">The request's bytes, as they were recorded.</param>
    /// <param name="by">The process.</param>
    public int TimesRead(byte[] payload, string by) =>
        Requests.Count(request => request.IsRead && request.To == by && ReferenceEquals(request.Payload, payload));

    internal void Read(object call, Frame frame)
    {
        var read = _requests.FindLast(
            request => ReferenceEquals(request.Call, call) && ReferenceEquals(request.Payload, frame.Payload));
        if (read is not null)
        {
            network.Touch(_resource);
            read.IsRead = true;
        }
    }
}
