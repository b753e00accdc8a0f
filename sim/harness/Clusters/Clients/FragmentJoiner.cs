namespace Vigil.Sim.Harness;

/// <summary>Reassembles fragmented watch responses and checks that they were only fragmented where necessary.</summary>
/// <param name="isWanted">Whether the stream's watches requested fragments.</param>
/// <param name="maxBytes">The maximum size of a fragment in bytes, unless it contains a single event.</param>
/// <param name="fail">Called for each violation.</param>
internal sealed class FragmentJoiner(bool isWanted, int? maxBytes, Action<Law, string> fail)
{
    /// <summary>The fragments received so far of an incomplete response; null between responses.</summary>
    private Api.WatchResponse? _joining;
    private int _lastBytes;

    /// <summary>
    /// Returns the complete response, or null until its last fragment arrives. If the stream breaks before that, none
    /// of it is delivered.
    /// </summary>
    public Api.WatchResponse? Join(Api.WatchResponse part)
    {
        var bytes = part.CalculateSize();
        if (isWanted && bytes > maxBytes && part.Events.Count > 1)
        {
            Fail($"{bytes} bytes with {part.Events.Count} events arrived in one response; the limit is {maxBytes}");
        }

        if (part.Fragment && !isWanted)
        {
            Fail($"watch {part.WatchId} got a fragment, but did not request fragments");
        }

        if (_joining is null)
        {
            _joining = part;
        }
        else
        {
            CheckFollows(_joining, part);
            _joining.Events.Add(part.Events);
        }

        _lastBytes = bytes;
        if (part.Fragment)
        {
            return null;
        }

        var whole = _joining;
        _joining = null;
        return whole;
    }

    private void CheckFollows(Api.WatchResponse before, Api.WatchResponse part)
    {
        if (part.WatchId != before.WatchId || part.Created || part.Canceled || part.Events.Count == 0)
        {
            Fail($"a fragment of watch {before.WatchId} is followed by {part.ToText()}");
            return;
        }

        var next = new Api.WatchResponse { Events = { part.Events[0] } }.CalculateSize();
        if (_lastBytes + next <= maxBytes)
        {
            Fail($"a fragment of {_lastBytes} bytes had room for {next} more; the limit is {maxBytes}");
        }
    }

    private void Fail(string what) => fail(Law.AnsweredInOrder, $"Fragments: {what}.");
}
