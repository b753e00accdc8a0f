using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Server;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that nothing only grows: in an idle server without clients every collection is empty and every
/// <see cref="int"/> that counts is 0, unless it is listed here. They are found by reflection, so a new one is checked
/// without being added anywhere.
/// </summary>
internal sealed class RetentionCheck
{
    private const int Polls = 4;

    /// <summary>The classes and fields that are not looked into.</summary>
    private static readonly HashSet<string> Exempt =
    [
        // The content and its log, which other laws check.
        "MvccStore", "AuthState", "Alarms._raised", "Membership._removed", "RaftLog._entries", "LogAppender._segments",
        "SnapshotFiles._whole", "Alarms._recovered", "Alarms._automatic", "MemberSnapshot", "ValueFiles._files",

        // Heartbeats that have just arrived; a buffer that each write clears; tokens until the next login; a table and
        // a pool with their own limits.
        "Mailbox._mail", "WatcherGroup._matches", "SimpleTokens", "AuthenticatedCalls._callers", "BlockPool._unused",

        // Numbers that count nothing of clients: ticks, versions, background tasks, positions, and limits.
        "RaftNode._electionElapsed", "RaftNode._electionTimeout", "RaftNode._heartbeatElapsed", "NodeLoop._newTicks",
        "Membership._version", "AtomicFileWriter._number", "LineRate._lines", "Supervisor._running", "BatchWriter",
        "FileWindow._length", "ProofText._length", "MemoryShare.MaxWaiting",
    ];

    /// <summary>Not a divisor of the period of any background work.</summary>
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(1370);

    private static readonly ConditionalWeakTable<Type, (FieldInfo Field, string Name)[]> Fields = [];

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly List<string> _excess = [];
    private readonly MemberAssembly? _server;

    private RetentionCheck(object root)
    {
        _server = root as MemberAssembly;
        Visit(root);
    }

    /// <summary>Returns the names of the fields that a store without streams has not emptied.</summary>
    public static List<string> FindRetained(Core.WatchableStore store) => new RetentionCheck(store)._excess;

    /// <summary>Checks all servers that are running.</summary>
    public static async Task CheckAsync(SimCluster servers, TimeProvider clock, Action<Law, string> fail)
    {
        // Background work, such as a compaction, may be under way. What it holds is gone at the next look.
        var kept = Observe().Distinct().ToList();
        for (var polls = 1; polls < Polls && kept.Count > 0; polls++)
        {
            await Task.Delay(Between, clock);
            kept = [.. kept.Intersect(Observe())];
        }

        kept.ForEach(name => fail(Law.NoLeak, $"An idle server without clients has not emptied {name}."));

        IEnumerable<string> Observe() => servers.Assemblies.SelectMany(static one => new RetentionCheck(one)._excess);
    }

    /// <summary>The number of items that a field may have.</summary>
    private int BoundOf(string field) => (field, _server?.Node) switch
    {
        ("Membership._members" or "Membership._versions" or "RaftNode._progress" or "PeerLinks._links", { } node) =>
            node.Members.Count,
        ("Senders._named" or "AuthenticatedConnector._invokers", { } node) =>
            node.Members.Count + node.Membership.Removed.Count,
        ("Lessor._deadlines" or "Lessor._queue" or "LeaseCheckpoints._times", _) =>
            _server?.Member.Store.ReadStats().Leases ?? 0,
        ("ReportedHashes._reported", _) => ReportedHashes.MaxCount,
        _ => 0,
    };

    private void Visit(object? owner)
    {
        if (owner is null || Fields.GetOrAdd(owner.GetType(), FieldsOf) is not [_, ..] fields || !_seen.Add(owner))
        {
            return;
        }

        foreach (var (field, name) in fields)
        {
            var value = field.GetValue(owner);
            if (value is int and not 0)
            {
                _excess.Add(name);
            }

            if (ItemsOf(value) is not { } items)
            {
                Visit(value);
                continue;
            }

            var count = 0;
            foreach (var item in items)
            {
                count++;
                Visit(item);
            }

            if (count > 0 && count > BoundOf(name))
            {
                _excess.Add(name);
            }
        }
    }

    /// <summary>The items of a collection that can grow; null for anything else.</summary>
    private static IEnumerable? ItemsOf(object? value) => value switch
    {
        IDictionary table => table.Values,
        IEnumerable rows when value.GetType().Name is "SortedRows`1" or "LeaseTable`1" => rows,
        IEnumerable items when value.GetType() is { IsArray: false, IsValueType: false, Namespace: { } space }
            && space.StartsWith("System.Collections", StringComparison.Ordinal) => items,
        _ => null,
    };

    /// <summary>The fields that may count or lead to a collection; none for classes outside the server.</summary>
    private static (FieldInfo, string)[] FieldsOf(Type type)
    {
        var owner = type.Name.Split('`')[0];
        if (type.Assembly.GetName().Name is not ("Vigil.Server" or "Vigil.Core" or "Vigil.Raft" or "Vigil.Storage"
            or "Vigil.Replica" or "Vigil.Seams") || Exempt.Contains(owner) || owner.StartsWith('<'))
        {
            return [];
        }

        // The compiler names the fields of properties and of constructor parameters <name>….
        return
        [
            .. type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                .Where(static field => !field.FieldType.IsValueType || IsCounter(field))
                .Select(field => (field, Name: $"{owner}.{field.Name.TrimStart('<').Split('>')[0]}"))
                .Where(static one => !Exempt.Contains(one.Name)),
        ];
    }

    /// <summary>Settings are read-only, or parameters of a primary constructor, whose fields end with P.</summary>
    private static bool IsCounter(FieldInfo field) =>
        field.FieldType == typeof(int) && !field.IsInitOnly && !field.Name.EndsWith(">P", StringComparison.Ordinal);
}
