using Vigil.Api;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>
/// The free space of the members' disks, and the NOSPACE alarms that docs/server/recovering.md promises.
/// </summary>
internal sealed class ModeledAlarms(ModeledCluster cluster)
{
    private const long DiskBytes = 100L << 30;
    private const long ReserveBytes = 256 << 20;

    /// <summary>The election time-outs after which the leader ends the alarm of a silent member.</summary>
    private const int SilentTimeouts = 10;

    private static readonly long[] FreeBytes = [ReserveBytes - 1, ReserveBytes, 2 * ReserveBytes, 2 * ReserveBytes];

    private readonly Dictionary<string, State> _members = [];

    /// <summary>The member for which an operator has raised CORRUPT, which only its removal ends; or null.</summary>
    private ModeledMember? _corrupt;

    /// <summary>Whether writes may be refused.</summary>
    public bool MayBeRaised => _corrupt is not null || _members.Values.Any(static one => one.IsRaised != false);

    /// <summary>The free and the total bytes of a member's disk.</summary>
    public (long Free, long Total) ReadDisk(string member) => (Of(member).Free, DiskBytes);

    /// <summary>Fills or frees the disk of a member, and returns before or just after it has noticed.</summary>
    public Task ChangeDiskAsync()
    {
        var member = DrawMember();
        var state = Of(member.Name);
        (state.Free, state.HasChanged) = (cluster.Draw.OneOf("free", FreeBytes), true);
        cluster.Log($"the disk of {member.Name} has {state.Free} bytes free");
        return cluster.World.Delay(TimeSpan.FromMilliseconds(100 * cluster.Draw.Below("noticed", 4)));
    }

    /// <summary>Raises the alarm of a member, or disarms it.</summary>
    public async Task ToggleAsync()
    {
        if (cluster.Draw.Chance("corrupt", 30))
        {
            var corrupt = _corrupt ?? cluster.Draw.OneOf("member", cluster.Members);
            await SetAsync(corrupt, AlarmType.Corrupt, isRaised: _corrupt is null);
            _corrupt = _corrupt is null ? corrupt : null;
            return;
        }

        var member = DrawMember();
        var state = Of(member.Name);
        await SetAsync(member, AlarmType.Nospace, isRaised: state.IsRaised != true);
        state.IsRaised = !state.IsRaised;
        state.RaisedBeside = state.IsRaised == true ? member.Host?.Process : null;
    }

    /// <summary>Waits until the alarms are those of the model.</summary>
    public async Task CheckAsync()
    {
        _corrupt = cluster.Members.Find(one => one == _corrupt);
        var end = cluster.Now + (3 * cluster.Options.RequestTimeout);
        do
        {
            // A member looks at its disk four times a second.
            await cluster.World.Delay(cluster.Options.TickInterval);
        }
        while (FindWrong() is not null && cluster.Now < end);

        cluster.Require(FindWrong() is null, Law.QuotaKept, $"{FindWrong()}");
        foreach (var member in cluster.Members)
        {
            var state = Of(member.Name);
            (state.IsRaised, state.HasChanged) = (Listed().Contains(member.Id), state.HasChanged && !member.IsPresent);
            state.RaisedBeside = state.Free < 2 * ReserveBytes ? null : state.RaisedBeside;
        }

        foreach (var removed in _members.Keys.Except(cluster.Members.Select(static one => one.Name)).ToList())
        {
            _members.Remove(removed);
        }
    }

    /// <summary>Mostly one with an alarm, or there would hardly be a time without one.</summary>
    private ModeledMember DrawMember() => cluster.Present.Find(one => Of(one.Name).IsRaised == true) is { } alarmed
        && cluster.Draw.Chance("alarmed member", 80)
            ? alarmed
            : cluster.Draw.OneOf("member", cluster.Present);

    private State Of(string member) => _members.TryGetValue(member, out var state) ? state : _members[member] = new();

    private Task<AlarmResponse?> SetAsync(ModeledMember member, AlarmType type, bool isRaised)
    {
        var action = isRaised ? AlarmRequest.Types.AlarmAction.Activate : AlarmRequest.Types.AlarmAction.Deactivate;
        return cluster.CallAsync(cluster.DrawAsked(), null, (server, to) => new Maintenance.MaintenanceClient(server)
            .AlarmAsync(new() { Action = action, Alarm = type, MemberID = member.Id }, to));
    }

    private List<ulong> Listed(AlarmType type = AlarmType.Nospace) =>
        [.. cluster.Leader?.Host?.Alarms.Where(one => one.Alarm == type).Select(static one => one.MemberID) ?? []];

    private string? FindWrong()
    {
        var listed = Listed();
        return listed.Except(cluster.Members.Select(static one => one.Id)).Any() ? "a removed member has an alarm"
            : !Listed(AlarmType.Corrupt).SequenceEqual(_corrupt is null ? [] : [_corrupt.Id])
                ? $"CORRUPT must be raised for {_corrupt?.Name ?? "nobody"}"
            : cluster.Members.Find(one => Expect(one) == !listed.Contains(one.Id)) is { } wrong
                ? $"{wrong.Name} has {Of(wrong.Name).Free} bytes free, and "
                    + (Expect(wrong) == true ? "no alarm" : "an alarm")
            : null;
    }

    /// <summary>Whether a member must have an alarm now; null if it may or may not.</summary>
    private bool? Expect(ModeledMember member)
    {
        var (state, timeout) = (Of(member.Name), cluster.Options.ElectionTimeout);
        state.AbsentSince = member.AbsentSince ?? state.AbsentSince;
        var silence = (member.AbsentSince is null ? member.PresentSince : cluster.Now) - state.AbsentSince;
        var kept = silence > (SilentTimeouts - 2) * timeout && state.IsRaised == true ? null : state.IsRaised;
        if (member.AbsentSince is { } since)
        {
            var noticed = since > cluster.Elections[^1] ? since : cluster.Elections[^1];
            return cluster.Now > noticed + ((SilentTimeouts + 3) * timeout) ? false : state.HasChanged ? null : kept;
        }

        return state.Free < ReserveBytes ? true
            : state.Free >= 2 * ReserveBytes && state.RaisedBeside != member.Host?.Process ? false
            : kept;
    }

    private sealed class State
    {
        public long Free { get; set; } = DiskBytes;

        /// <summary>Whether its disk has changed since the last check at which it was present.</summary>
        public bool HasChanged { get; set; }

        public bool? IsRaised { get; set; } = false;

        /// <summary>The member's process when an operator raised the alarm while there was room.</summary>
        public object? RaisedBeside { get; set; }

        /// <summary>The beginning of its last absence.</summary>
        public TimeSpan? AbsentSince { get; set; }
    }
}
