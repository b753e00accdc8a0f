using System.Collections;
using System.Globalization;
using System.Reflection;
using Google.Protobuf;
using Vigil.Server;

namespace Vigil.Sim.Harness;

/// <summary>A copy of a member's replicated state, as the text of each field.</summary>
internal sealed class MemberFields
{
    private const BindingFlags Fields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly string _owner;
    private readonly List<(string Name, string Value)> _fields;

    /// <summary>Copies everything except the keys. This reads no file.</summary>
    /// <param name="owner">The name of the member in a report.</param>
    /// <param name="assembly">The member.</param>
    public MemberFields(string owner, MemberAssembly assembly)
    {
        var (member, store) = (assembly.Member, assembly.Member.Store);
        _owner = owner;
        _fields =
        [
            .. Dump("revision", store.CurrentRevision),
            .. Dump("compact revision", store.CompactRevision),
            .. Dump("epochs", store.Timeline.Epochs),
            .. Dump("leases", store.ListLeases().Select(lease => store.FindLease(lease.Id))),
            .. Dump("members", assembly.Node?.Membership),
            .. Dump("alarms", member.Alarms.List(Api.AlarmType.None)),
            .. Dump("automatic alarms", member.Alarms.ListAutomatic()),
            .. Dump("users", member.Auth.State),
        ];
    }

    /// <summary>Copies everything. The hash of the keys comes last, since any other difference says more.</summary>
    public static MemberFields WithHash(string owner, MemberAssembly assembly)
    {
        var state = new MemberFields(owner, assembly);
        state._fields.AddRange(Dump("the hash of the keys", assembly.Member.Store.Hash().Value.Hash));
        return state;
    }

    /// <summary>Describes the first field that differs; null if there is none.</summary>
    public string? FindDifference(MemberFields other) =>
        _fields.Zip(other._fields).FirstOrDefault(static pair => pair.First != pair.Second)
            is ({ Name: not null } its, var theirs)
            ? $"{its.Name} is {its.Value} in {_owner}, and {theirs.Value} in {other._owner}."
            : null;

    /// <summary>All fields of a value, by reflection: the format of snapshots could hide one that it forgets.</summary>
    /// <remarks>What decides which fields follow comes before them, so a first difference has one name.</remarks>
    private static IEnumerable<(string Name, string Value)> Dump(string name, object? value) => value switch
    {
        null => [(name, "missing")],
        string or Enum or IMessage or Core.Bytes => [(name, $"{value}")],
        IEnumerable items => items.Cast<object?>().SelectMany((item, place) => Dump($"{name}[{place}]", item))
            .Prepend(($"the number of {name}", $"{items.Cast<object?>().Count()}")),
        _ when value.GetType().IsPrimitive => [(name, Convert.ToString(value, CultureInfo.InvariantCulture) ?? "")],
        _ => value.GetType().GetFields(Fields)
            .SelectMany(field => Dump($"{name}.{field.Name.TrimStart('<', '_').Split('>')[0]}", field.GetValue(value)))
            .Prepend((name, "present")),
    };
}
