using Alarm = (Vigil.Api.AlarmType Type, ulong Member);

namespace Vigil.Sim.Harness;

/// <summary>The alarms of an execution in log order, with the possible causes for raising and disarming each.</summary>
/// <remarks>
/// An alarm may only be raised for a reason: an operator's request, or a write that would have exceeded the quota of
/// a member without that alarm. It is disarmed by an operator, by its member when that has room again, or by the
/// leader when its member is absent. A cause may have no effect, so there may be fewer changes than causes, but never
/// more. Members apply the same changes at different times; the first one to report a log index determines its alarms.
/// </remarks>
internal sealed class AlarmTracker(Action<Law, string> fail)
{
    private readonly SortedDictionary<Alarm, int> _raisable = [];
    private readonly SortedDictionary<Alarm, int> _disarmable = [];
    private SortedSet<Alarm> _newest = [];
    private long _index = -1;

    /// <summary>The number of alarm changes requested by operators and members.</summary>
    public int Requests { get; private set; }

    /// <summary>
    /// The number of operator requests without a response; it includes those whose response was lost.
    /// </summary>
    public int Open { get; private set; }

    /// <summary>The number of disarmed alarms.</summary>
    public int Disarmed { get; private set; }

    /// <summary>Records a possible cause for raising an alarm.</summary>
    public void MayBeRaised(Alarm alarm) => Note(_raisable, alarm);

    /// <summary>Records a possible cause for disarming an alarm.</summary>
    public void MayBeDisarmed(Alarm alarm) => Note(_disarmable, alarm);

    /// <summary>Whether a pending request may still raise or disarm an alarm.</summary>
    public bool MayChange(Alarm alarm, bool isRaise) =>
        (isRaise ? _raisable : _disarmable).GetValueOrDefault(alarm) > 0;

    /// <summary>Records that an operator's request was received.</summary>
    public void Opened() => Open++;

    /// <summary>Records that it was answered.</summary>
    public void Closed() => Open--;

    /// <summary>Resets the alarms when the single in-memory server restarts.</summary>
    public void Forget() => (_newest, _index) = ([], -1);

    /// <summary>Checks the alarms that a member reports.</summary>
    /// <param name="name">The member's name.</param>
    /// <param name="index">The member's applied log index.</param>
    /// <param name="alarms">The alarms that it reports.</param>
    public void Observe(string name, long index, IReadOnlyList<Api.AlarmMember> alarms)
    {
        if (index <= _index && _index >= 0)
        {
            return;
        }

        if (alarms.Count == 0 && _newest.Count == 0)
        {
            _index = index;
            return;
        }

        var now = new SortedSet<Alarm>(alarms.Select(alarm => (alarm.Alarm, alarm.MemberID)));
        foreach (var alarm in now.Except(_newest))
        {
            Take(_raisable, alarm, $"{name} has {Describe(alarm)}, though nobody raised it and nothing caused it.");
        }

        foreach (var alarm in _newest.Except(now))
        {
            Disarmed++;
            Take(_disarmable, alarm, $"{name} no longer has {Describe(alarm)}, though nobody disarmed it.");
        }

        (_newest, _index) = (now, index);
    }

    private static string Describe(Alarm alarm) => $"the {alarm.Type} alarm of {alarm.Member:x}";

    private void Note(SortedDictionary<Alarm, int> causes, Alarm alarm)
    {
        Requests++;
        causes[alarm] = causes.GetValueOrDefault(alarm) + 1;
    }

    private void Take(SortedDictionary<Alarm, int> causes, Alarm alarm, string otherwise)
    {
        var left = causes.GetValueOrDefault(alarm);
        if (left == 0)
        {
            fail(Law.QuotaKept, otherwise);
            return;
        }

        causes[alarm] = left - 1;
    }
}
