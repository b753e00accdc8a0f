using Vigil.Api;

namespace Vigil.Replica;

/// <summary>The raised alarms of all members. Thread-safe.</summary>
/// <remarks>
/// <see cref="SpaceCheck"/> raises and disarms NOSPACE, and <see cref="LocalMember"/> refuses writes while it is
/// raised. Source: etcd <c>server/etcdserver/api/v3alarm</c>.
/// </remarks>
internal sealed class Alarms
{
    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private readonly SortedSet<(AlarmType Type, ulong MemberId)> _raised = [];
    private SortedSet<(AlarmType Type, ulong MemberId)> _recovered = [];
    private readonly SortedSet<ulong> _automatic = [];

    /// <summary>Whether any member has raised NOSPACE: nothing may be added.</summary>
    public bool IsNoSpace => Has(AlarmType.Nospace);

    /// <summary>
    /// Whether any member has raised CORRUPT: nothing may be written. Reads are still answered, as in etcd.
    /// </summary>
    public bool IsCorrupt => Has(AlarmType.Corrupt);

    /// <summary>Whether a member has raised an alarm.</summary>
    public bool IsRaised(ulong memberId, AlarmType type)
    {
        lock (_gate)
        {
            return _raised.Contains((type, memberId));
        }
    }

    /// <summary>Whether an alarm has been raised since before this process started.</summary>
    public bool IsRecovered(ulong memberId, AlarmType type)
    {
        lock (_gate)
        {
            return _recovered.Contains((type, memberId));
        }
    }

    /// <summary>Notes that the raised alarms are from before this process started.</summary>
    public void MarkRecovered()
    {
        lock (_gate)
        {
            _recovered = [.. _raised];
        }
    }

    /// <summary>Lists the members that have raised their NOSPACE alarms themselves.</summary>
    public IReadOnlyList<ulong> ListAutomatic()
    {
        lock (_gate)
        {
            return [.. _automatic];
        }
    }

    /// <summary>Raises an alarm.</summary>
    /// <returns>False if it was already raised.</returns>
    public bool Raise(ulong memberId, AlarmType type, bool isAutomatic = false)
    {
        lock (_gate)
        {
            if (isAutomatic && type == AlarmType.Nospace)
            {
                _automatic.Add(memberId);
            }

            return _raised.Add((type, memberId));
        }
    }

    /// <summary>Disarms an alarm.</summary>
    /// <returns>False if it was not raised.</returns>
    public bool Disarm(ulong memberId, AlarmType type)
    {
        lock (_gate)
        {
            if (type == AlarmType.Nospace)
            {
                _automatic.Remove(memberId);
            }

            _recovered.Remove((type, memberId));
            return _raised.Remove((type, memberId));
        }
    }

    /// <summary>The raised alarms of one type, or all for <see cref="AlarmType.None"/>.</summary>
    public IReadOnlyList<AlarmMember> List(AlarmType type)
    {
        lock (_gate)
        {
            if (_raised.Count == 0)
            {
                return [];
            }

            return
            [
                .. _raised
                    .Where(alarm => type == AlarmType.None || alarm.Type == type)
                    .Select(alarm => new AlarmMember { MemberID = alarm.MemberId, Alarm = alarm.Type }),
            ];
        }
    }

    /// <summary>Applies an alarm request.</summary>
    /// <returns>The alarm if it was raised or disarmed; the requested alarms for a query; otherwise nothing.</returns>
    internal IReadOnlyList<AlarmMember> Apply(AlarmRequest request, bool isAutomatic = false)
    {
        var alarm = new AlarmMember { MemberID = request.MemberID, Alarm = request.Alarm };
        switch (request.Action)
        {
            case AlarmRequest.Types.AlarmAction.Activate when request.Alarm != AlarmType.None:
                Raise(request.MemberID, request.Alarm, isAutomatic);
                return [alarm];
            case AlarmRequest.Types.AlarmAction.Deactivate when Disarm(request.MemberID, request.Alarm):
                return [alarm];
            case AlarmRequest.Types.AlarmAction.Get:
                return List(request.Alarm);
            default:
                // No alarm type, no such alarm, or an unknown action: ignored, as in etcd.
                return [];
        }
    }

    internal void Replace(IEnumerable<AlarmMember> alarms, params IEnumerable<ulong> automatic)
    {
        lock (_gate)
        {
            _raised.Clear();
            _raised.UnionWith(alarms.Select(alarm => (alarm.Alarm, alarm.MemberID)));
            _recovered.IntersectWith(_raised);
            _automatic.Clear();
            _automatic.UnionWith(automatic);
        }
    }

    private bool Has(AlarmType type)
    {
        lock (_gate)
        {
            return _raised.Count > 0 && _raised.Any(alarm => alarm.Type == type);
        }
    }
}
